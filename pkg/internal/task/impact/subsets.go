package impact

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// subsetUse says how the requests that reach a cluster select its subsets.
type subsetUse int

const (
	noSubsets      subsetUse = iota // or the user gave the metadata
	someRoutes                      // some routes have a metadata_match
	allRoutes                       // every route has one
	routesNearby                    // some have one, but they are not compared: they are in other files, or a name leaves them out
	subsetsUnknown                  // none has, so a filter or a route outside the input selects them
)

// subsetRoutes are the routes to a cluster that has subsets in either version.
type subsetRoutes struct {
	was, now route.Selections
	areLent  bool // the new side has none, so the old ones apply
}

// showAllRequests reports whether no missing route and no filter can select another subset than the routes do.
func (r *subsetRoutes) showAllRequests() bool {
	return r.now.HasAllRoutes() && !slices.ContainsFunc(r.now.Routes, route.Selection.FilterMayChooseSubset)
}

// subsetRoutesOf returns nil if routes have no say in which hosts Envoy uses.
func (c *clusterComparer) subsetRoutesOf(u *update) *subsetRoutes {
	hasSubsets := u.routed.Old.HasSubsets() || u.routed.New.HasSubsets()
	if !hasSubsets || !includesEnvoy(u.clients()) {
		return nil
	}

	oldProxy, newProxy := u.routeOwners()
	was := route.SelectedSubsets(oldProxy, clusterOf(u.routed.Old).GetName(), u.before)
	now := route.SelectedSubsets(newProxy, clusterOf(u.routed.New).GetName(), u.after)
	reportsRemovedRoutes := c.whole() && c.comparesAll()
	if was.AreKnown() && !now.AreKnown() && !reportsRemovedRoutes {
		return &subsetRoutes{was: was, now: was, areLent: true}
	}
	return &subsetRoutes{was: was, now: now}
}

// routeOwners returns the deployments whose routes lead to each version. If --cluster has several environments, the version that
// one of them loads shows which is meant for its copy too.
func (u *update) routeOwners() (was, now *deployment.Deployment) {
	was, now = u.was.Deployment, u.now.Deployment
	loadsOld, loadsNew := was.IsLoadedByLender(u.Old), now.IsLoadedByLender(u.New)
	switch {
	case loadsOld && !loadsNew && !u.now.HasOwnCluster():
		return was, was
	case loadsNew && !loadsOld && !u.was.HasOwnCluster():
		return now, now
	}
	return was, now
}

// subsetUseOf also counts the matches with a weight of 0, because they show that routes choose the subsets.
func (c *clusterComparer) subsetUseOf(u *update) subsetUse {
	if len(u.before.MetadataMatch) > 0 || !u.Old.HasSubsets() {
		return noSubsets
	}

	selections := u.routes.was
	cluster := clusterOf(u.Old).GetName()
	compared := 0
	for _, p := range c.was.proxiesUsing(u.was, cluster) {
		compared += len(p.Senders(cluster))
	}

	switch {
	case !slices.ContainsFunc(selections.Matches, func(match map[string]any) bool { return len(match) > 0 }):
		return subsetsUnknown
	case compared < len(selections.Matches):
		return routesNearby
	case slices.ContainsFunc(selections.Matches, func(match map[string]any) bool { return len(match) == 0 }):
		return someRoutes
	}
	return allRoutes
}

// lastingSubsets returns the metadata with which the routes of both sides send requests.
func (u *update) lastingSubsets() hostload.Subsets {
	if u.subsets == noSubsets || u.subsets == subsetsUnknown || !u.routed.New.HasSubsets() {
		return nil
	}
	if u.routes.areLent && !u.showsPolicy() {
		return nil
	}

	before := subsetsIn(u.routes.was)
	subsets := subsetsIn(u.routes.now)
	maps.DeleteFunc(subsets, func(name string, _ map[string]any) bool { return name == "" || before[name] == nil })
	return subsets
}

func subsetsIn(selections route.Selections) hostload.Subsets {
	subsets := hostload.Subsets{}
	for _, selection := range selections.Routes {
		for _, subset := range selection.Subsets {
			subsets.Add(subset.Match)
		}
	}
	return subsets
}

// proxiesUsing returns the proxy of an assignment, and those whose routes lead to its cluster from other files.
func (s *side) proxiesUsing(a *workspace.Assignment, cluster string) []*proxy {
	if a.Deployment == nil {
		return nil
	}

	users := grouping.Distinct(append(a.Deployment.UsersOf(cluster), a.Deployment))
	proxies := grouping.Map(users, func(d *deployment.Deployment) *proxy { return s.proxyOf[d] })
	return slices.DeleteFunc(proxies, func(p *proxy) bool { return p == nil })
}

// doubtSubsets asks for a review instead of failing if Envoy's new failures are due to an empty subset, and a filter may choose
// another one. isSubsetsFault reports whether they are.
func (r *Result) doubtSubsets(isSubsetsFault func(*diff.Traffic) bool) {
	for i := range r.Traffic {
		t := &r.Traffic[i]
		if t.Client != diag.Envoy.String() || !accepted(t) {
			continue
		}

		if onlyLacksHosts(t.Before, t.After) && isSubsetsFault(t) {
			r.failureChecks[diag.Envoy] = checkFilter
		}
	}
}

// onlyLacksHosts reports whether more requests find no host, while no more are dropped.
func onlyLacksHosts(before, after *simulate.Result) bool {
	return after.Unavailable > before.Unavailable+negligible && after.Dropped <= before.Dropped+negligible
}

// lacksOnlySubset reports whether a cluster, which may be nil, has hosts that could serve if requests selected them.
func lacksOnlySubset(r *eds.Resource) bool {
	return r != nil && r.HasSubsets() && len(hostload.UsablePriorities(r)) > 0
}

// qualifyTraffic adds what the input leaves open about the new destination of a flow, which is nil if there is no route.
func (c *chainComparison) qualifyTraffic(r *Result, was *node, now *route.Flow) {
	c.doubtMissingClusters(r)
	c.reviewRejectedClusters(r, was)
	if now == nil || !now.FilterMayChooseSubset() {
		return
	}
	r.doubtSubsets(func(t *diff.Traffic) bool {
		return !slices.ContainsFunc(t.After.Clusters, func(s simulate.ClusterShare) bool {
			return s.Unavailable > 0 && !lacksOnlySubset(c.proxies.New.Assignment(s.Name))
		})
	})
}
