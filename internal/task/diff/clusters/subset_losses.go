package clusters

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// CheckSubsets judges the requests that select a subset, unless a compared route has shown what happens to them. A cluster's own
// shares are only those of requests without metadata. It must run after the routes were compared.
func (c *Comparer) CheckSubsets() error {
	for _, u := range c.updates {
		if !u.selectsSubsets() || !u.isApplied || u.result.IsIdle {
			continue
		}

		if !c.ComparesAll() {
			u.dropShownSubsets(c.ComparedFlows)
		}

		var err error
		u.result.SubsetHarm, err = c.worstSubsetHarm(u)
		if err != nil {
			return fmt.Errorf("%s: %w", u.result.Name, err)
		}
	}
	return nil
}

// dropShownSubsets leaves the shift of a subset to an edited route that selects it.
func (u *update) dropShownSubsets(compared map[route.FlowID]bool) {
	isUncompared := func(s route.Selection) bool { return !compared[s.ID()] }
	shown := subsetsIn(route.Selections{Routes: slices.DeleteFunc(slices.Clone(u.routes.now.Routes), isUncompared)})
	u.result.Subsets = slices.DeleteFunc(u.result.Subsets, func(s result.SubsetTraffic) bool { return shown[s.Name] != nil })
}

// worstSubsetHarm returns the first harm of the most serious kind, or nil.
func (c *Comparer) worstSubsetHarm(u *update) (*result.SubsetHarm, error) {
	routes := u.routes.now
	if routes.IsIdle() && !routes.HasUnreadProxy() {
		return nil, nil
	}

	compared := c.ComparedFlows
	if u.NewUse.Deployment.IsHiddenFromRoutes(u.New) {
		compared = nil
	}
	harms, err := u.routeHarms(compared, &c.HostLabels)
	if err != nil {
		return nil, err
	}

	showsSubsets := func(s route.Selection) bool { return s.HasMatch() && compared[s.ID()] }
	hasOpenLabels := len(hostload.OpenLabels(u.Old, routes.Matches...)) > 0 // the routes then seem to fail in both versions
	if u.routes.areLent || hasOpenLabels || !slices.ContainsFunc(routes.Routes, showsSubsets) {
		pooled, err := u.poolHarms()
		if err != nil {
			return nil, err
		}
		harms = append(harms, pooled...)
	}

	knowsSelections := u.routes.showAllRequests() && slices.ContainsFunc(routes.Routes, route.Selection.HasMatch)
	skipsRoutes := !c.ComparesAll() && !knowsSelections
	if skipsRoutes || u.mayHaveOtherRequests() {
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

func bySeriousness(a, b result.SubsetHarm) int { return cmp.Compare(a.Kind, b.Kind) }

// routeHarms judges the requests of the routes and mirrors that were not compared. It stops at the first that certainly fail.
func (u *update) routeHarms(compared map[route.FlowID]bool, labels *labelindex.Cache) (harms []result.SubsetHarm, _ error) {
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
		before, oldErr := simulateArrival(pair.Before, u.Routed.Old, oldRoutes, u.before, labels)
		after, err := simulateArrival(pair.After, u.Routed.New, u.routes.now, u.after, labels)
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

		harm.Route = arrival.Route()
		harms = append(harms, harm)
		if harm.Kind == result.RouteFails {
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
	version := map[string]*eds.Resource{side.ClusterOf(r).GetName(): r}
	o.Cache = nil
	o.Clusters = measure.ReplacedClusters{ClusterSet: routes.Clusters(), Replacement: func(name string) *eds.Resource { return version[name] }}
	return simulate.FromSplit(&simulate.Split{Name: a.Route(), Targets: a[0].Entries}, diag.Envoy, o)
}

// harmTo compares the results for the requests of one route.
func (u *update) harmTo(s route.Selection, before, after *simulate.Result) (_ result.SubsetHarm, found bool) {
	failures := outage.CompareFailures(before, after)
	matches := grouping.Map(s.Subsets, func(subset route.Subset) map[string]any { return subset.Match })
	switch {
	case !measure.OnlyLacksHosts(before, after):
	case s.FilterMayChooseSubset() && measure.LacksOnlySubset(u.New):
		return result.SubsetHarm{Kind: result.RouteMayFail, Failures: failures, Check: result.CheckFilter}, true
	case measure.HasOpenLabels(u.New, matches...):
		return result.SubsetHarm{Kind: result.RouteMayFail, Failures: failures, Check: result.CheckLabels}, true
	}
	return result.SubsetHarm{Kind: result.RouteFails, Failures: failures}, failures.Rise()
}

// poolHarms finds what requests lose whichever subset they select: all hosts, or a larger share to drops.
func (u *update) poolHarms() ([]result.SubsetHarm, error) {
	before, after, err := u.simulateSubset(diff.Pair{Old: asOnePool(u.Routed.Old), New: asOnePool(u.Routed.New)}, nil, nil)
	if err != nil {
		return nil, err
	}

	failures := outage.CompareFailures(before, after)
	losesAll := failures.After > 1-result.Negligible && after.Dropped < 1-result.Negligible
	dropsMore := u.showsPolicy() && after.Dropped > before.Dropped+result.Negligible
	areAllJudged := u.showsPolicy() && u.routes.showAllRequests() // by routeHarms, which knows what ignores drops
	isDirect := func(s route.Selection) bool { return s.Entries == nil }
	isBehindAggregate := len(u.routes.now.Routes) > 0 && !slices.ContainsFunc(u.routes.now.Routes, isDirect)

	switch {
	case !failures.Rise():
	case losesAll && areAllJudged && isBehindAggregate:
		return []result.SubsetHarm{{Kind: result.MemberEmptied, Failures: failures}}, nil
	case losesAll, dropsMore && !areAllJudged:
		return []result.SubsetHarm{{Kind: result.PoolFails, Failures: failures}}, nil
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
func (u *update) emptiedSubsetHarms() ([]result.SubsetHarm, error) {
	if !u.showsPolicy() {
		return nil, nil
	}
	was, now := u.labelledSubsets(u.Routed.Old), u.labelledSubsets(u.Routed.New)
	for _, name := range slices.Sorted(maps.Keys(was)) {
		if _, remains := now[name]; remains {
			continue
		}
		before, after, err := u.simulateSubset(u.Routed, was[name], nil)
		if err != nil {
			return nil, err
		}
		if failures := outage.CompareFailures(before, after); failures.Rise() {
			return []result.SubsetHarm{{Kind: result.SubsetEmptied, Failures: failures, Subset: name}}, nil
		}
	}
	return nil, nil
}
