package impact

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/labelindex"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// checkSubsets is the last step of every comparison. The shares of a cluster with subsets are those of requests without
// metadata, so it judges the other requests, unless a compared route has shown what happens to them.
func (c *clusterComparer) checkSubsets() error {
	for _, u := range c.updates {
		if u.routes == nil || !u.isApplied {
			continue
		}
		if len(u.after.MetadataMatch) > 0 { // the user has said which requests to judge
			continue
		}

		u.result.filterChooses = u.routed.New.HasSubsets() && slices.ContainsFunc(u.routes.now.Routes, route.Selection.FilterMayChooseSubset)

		var err error
		u.result.subsetHarm, err = c.worstSubsetHarm(u)
		if err != nil {
			return fmt.Errorf("%s: %w", u.result.Name, err)
		}
	}
	return nil
}

// UncheckedSubsets names the changed clusters whose subsets a filter may choose, for Policy.Unchecked. The note says how to check one.
func (report *Report) UncheckedSubsets() (unchecked []string, notes diag.Notes) {
	skipped := slices.DeleteFunc(slices.Clone(report.Results), func(r *Result) bool { return !r.filterChooses })
	if len(skipped) == 0 {
		return nil, nil
	}
	names := listUnchecked(skipped)
	return []string{"the subsets of " + names + " that a filter chooses"}, diag.Notes{route.NoteFilterChooses(names)}
}

// worstSubsetHarm returns the first harm of the most serious kind, or nil.
func (c *clusterComparer) worstSubsetHarm(u *update) (*subsetHarm, error) {
	routes := u.routes.now
	hasUnreadUser := routes.HasUnreadProxy()
	if routes.IsIdle() && !hasUnreadUser {
		return nil, nil
	}

	compared := c.comparedFlows
	if c.now.isOverlay(u.now) {
		compared = nil
	}
	harms, err := u.routeHarms(compared, &c.labels)
	if err != nil {
		return nil, err
	}

	showsSubsets := func(s route.Selection) bool { return s.HasMatch() && compared[s.ID()] }
	if u.routes.areLent || !slices.ContainsFunc(routes.Routes, showsSubsets) {
		pooled, err := u.poolHarms()
		if err != nil {
			return nil, err
		}
		harms = append(harms, pooled...)
	}

	knowsSelections := u.routes.showAllRequests() && slices.ContainsFunc(routes.Routes, route.Selection.HasMatch)
	skipsRoutes := !c.comparesAll() && !knowsSelections
	if skipsRoutes || hasUnreadUser {
		emptied, err := u.emptiedSubsetHarms()
		if err != nil {
			return nil, err
		}
		harms = append(harms, emptied...)
	}

	if len(harms) == 0 {
		return nil, nil
	}
	return new(slices.MinFunc(harms, bySeriousness)), nil
}

// routeHarms judges the requests of the routes and mirrors that were not compared. It stops at the first that certainly fail.
func (u *update) routeHarms(compared map[route.FlowID]bool, labels *labelindex.Cache) (harms []subsetHarm, _ error) {
	if !u.showsPolicy() {
		return nil, nil
	}
	if u.routes.areLent {
		compared = nil
	}
	oldRoutes := u.routes.was
	if !oldRoutes.AreKnown() {
		oldRoutes = u.routes.now
	}

	for _, pair := range u.routes.now.PairWith(u.routes.was, compared) {
		before, oldErr := simulateArrival(pair.Before, u.routed.Old, oldRoutes, u.before, labels)
		after, err := simulateArrival(pair.After, u.routed.New, u.routes.now, u.after, labels)
		if err := errors.Join(oldErr, err); err != nil {
			return nil, err
		}

		harm, isHarmed := u.harmTo(pair.After[0], before, after)
		if !isHarmed {
			continue
		}
		arrival, isReachable := pair.After.Reachable()
		if !isReachable {
			continue
		}

		harm.route = arrival.Route()
		harms = append(harms, harm)
		if harm.kind == routeFails {
			break
		}
	}
	return harms, nil
}

// simulateArrival simulates some requests on a version of their cluster that Envoy accepts, as one of the routes sends them.
func simulateArrival(a route.Arrival, r *eds.Resource, routes route.Selections, o *simulate.Options, labels *labelindex.Cache) (*simulate.Result, error) {
	o = hostload.WithoutValidation(o)
	o.OnlySubset = labels
	if a[0].IsTCP() { // it ignores drops
		for _, drop := range r.Assignment.GetPolicy().GetDropOverloads() {
			o.Drops = append(o.Drops, simulate.DropChange{Category: drop.GetCategory()})
		}
	}
	if a[0].Entries == nil {
		return a.Simulate(r, diag.Envoy, o)
	}

	// Another member may get the requests.
	version := map[string]*eds.Resource{clusterOf(r).GetName(): r}
	o.Cache = nil
	o.Clusters = replacedClusters{routes.Clusters(), func(name string) *eds.Resource { return version[name] }}
	return simulate.FromSplit(&simulate.Split{Name: a.Route(), Targets: a[0].Entries}, diag.Envoy, o)
}

// harmTo compares the results for the requests of one route.
func (u *update) harmTo(s route.Selection, before, after *simulate.Result) (_ subsetHarm, found bool) {
	if failures := hostload.CompareFailures(before, after); failures.Rise() {
		if s.FilterMayChooseSubset() && onlyLacksHosts(before, after) && lacksOnlySubset(u.New) {
			return subsetHarm{kind: routeMayFail, failures: failures}, true
		}
		return subsetHarm{kind: routeFails, failures: failures}, true
	}

	reviewsEveryChange := u.subsets == routesNearby
	recovers := after.Unavailable < before.Unavailable-negligible
	if !u.routes.areLent || reviewsEveryChange || recovers {
		return subsetHarm{}, false
	}
	return changedFallback(s.Subsets, before.Subset, after.Subset)
}

// changedFallback finds the selected subsets whose own hosts serve their requests in only one of the versions.
func changedFallback(selected []route.Subset, before, after *simulate.Subset) (harm subsetHarm, found bool) {
	was, now := subsetParts(before), subsetParts(after)
	if len(was) != len(selected) || len(now) != len(selected) {
		return harm, false
	}

	for i, subset := range selected {
		if keysUsed(was[i]) == keysUsed(now[i]) {
			continue
		}

		harm.kind = startsFallingBack
		if keysUsed(now[i]) > keysUsed(was[i]) {
			harm.kind = stopsFallingBack
		}
		harm.subset = route.SubsetName(subset.Match)
		harm.moved += subset.Share
	}
	return harm, harm.moved > 0
}

// keysUsed counts the keys of a request's metadata that choose its hosts. A fallback uses fewer of them, or none.
func keysUsed(s simulate.Subset) int {
	if s.Kind != "subset" {
		return 0
	}
	return len(s.Match)
}

func subsetParts(s *simulate.Subset) []simulate.Subset {
	switch {
	case s == nil:
		return nil
	case len(s.Parts) > 0:
		return s.Parts
	}
	return []simulate.Subset{*s}
}

// poolHarms finds what requests lose whichever subset they select: all hosts, or a larger share to drops.
// An idle cluster may have callers that the routes do not show, so losing all its hosts fails if it has no subsets, or a fallback
// that serves requests without labels. It passes if each of its routes has a weight of 0 and selects a subset.
func (u *update) poolHarms() ([]subsetHarm, error) {
	before, after, err := u.simulateSubset(diff.Pair{Old: asOnePool(u.routed.Old), New: asOnePool(u.routed.New)}, nil, nil)
	if err != nil {
		return nil, err
	}

	failures := hostload.CompareFailures(before, after)
	losesAll := failures.After > 1-negligible && after.Dropped < 1-negligible
	dropsMore := u.showsPolicy() && after.Dropped > before.Dropped+negligible
	areAllJudged := u.showsPolicy() && u.routes.showAllRequests() // by routeHarms, which knows what ignores drops
	isDirect := func(s route.Selection) bool { return s.Entries == nil }
	isBehindAggregate := len(u.routes.now.Routes) > 0 && !slices.ContainsFunc(u.routes.now.Routes, isDirect)

	switch {
	case !failures.Rise():
	case losesAll && areAllJudged && isBehindAggregate:
		return []subsetHarm{{kind: memberEmptied, failures: failures}}, nil
	case losesAll, dropsMore && !areAllJudged:
		return []subsetHarm{{kind: poolFails, failures: failures}}, nil
	}
	return nil, nil
}

// asOnePool returns a copy of an assignment whose cluster balances requests over all of its hosts.
func asOnePool(r *eds.Resource) *eds.Resource {
	message := proto.CloneOf(r.Cluster.Message)
	message.LbSubsetConfig = nil
	message.LoadBalancingPolicy = nil
	message.LbPolicy = clusterv3.Cluster_ROUND_ROBIN
	message.LbConfig = nil

	pool := *r
	pool.Cluster = new(*r.Cluster)
	pool.Cluster.Message = message
	return &pool
}

// emptiedSubsetHarms finds the first subset that loses its last host in service, and whose requests would then fail.
func (u *update) emptiedSubsetHarms() ([]subsetHarm, error) {
	if !u.showsPolicy() {
		return nil, nil
	}
	inService := func(r *eds.Resource) hostload.Subsets {
		isDown := func(h hostload.Host) bool { return hostload.IsDown(h.GetHealthStatus().String()) }
		return hostload.LabelledSubsets(clusterOf(r), slices.DeleteFunc(hostload.HostsOf(r), isDown), u.after.EnvoyVersion)
	}

	was, now := inService(u.routed.Old), inService(u.routed.New)
	for _, name := range slices.Sorted(maps.Keys(was)) {
		if _, remains := now[name]; remains {
			continue
		}
		before, after, err := u.simulateSubset(u.routed, was[name], nil)
		if err != nil {
			return nil, err
		}
		if failures := hostload.CompareFailures(before, after); failures.Rise() {
			return []subsetHarm{{kind: subsetEmptied, failures: failures, subset: name}}, nil
		}
	}
	return nil, nil
}
