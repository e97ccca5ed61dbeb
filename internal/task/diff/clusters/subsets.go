package clusters

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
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
func (c *Comparer) subsetRoutesOf(u *update) *subsetRoutes {
	hasSubsets := u.Routed.Old.HasSubsets() || u.Routed.New.HasSubsets()
	if !hasSubsets || !match.IncludesEnvoy(u.Clients()) {
		return nil
	}

	oldOwner, newOwner := u.routeOwners()
	was := route.SelectedIn(oldOwner.proxy, oldOwner.hosts, u.before)
	now := route.SelectedIn(newOwner.proxy, newOwner.hosts, u.after)
	reportsRemovedRoutes := c.BothWhole() && c.ComparesAll()
	if was.AreKnown() && !now.AreKnown() && !reportsRemovedRoutes {
		return &subsetRoutes{was: was, now: was, areLent: true}
	}
	return &subsetRoutes{was: was, now: now}
}

// routeOwner is a version of an assignment, with the deployment that knows its routes.
type routeOwner struct {
	proxy *deployment.Deployment
	hosts *eds.Resource
}

// routeOwners says whose routes lead to each version. If --cluster has several environments, the version that one of them loads
// shows which is meant for its copy too.
func (u *update) routeOwners() (was, now routeOwner) {
	was, now = routeOwner{u.OldUse.Deployment, u.Routed.Old}, routeOwner{u.NewUse.Deployment, u.Routed.New}
	loadsOld, loadsNew := was.proxy.IsLoadedByLender(u.Old), now.proxy.IsLoadedByLender(u.New)
	switch {
	case loadsOld && !loadsNew && !u.NewUse.HasOwnCluster():
		return was, was
	case loadsNew && !loadsOld && !u.OldUse.HasOwnCluster():
		return now, now
	}
	return was, now
}

// subsetUseOf also counts the matches with a weight of 0, because they show that routes choose the subsets.
func (c *Comparer) subsetUseOf(u *update) subsetUse {
	if len(u.before.MetadataMatch) > 0 || !u.Old.HasSubsets() {
		return noSubsets
	}

	selections := u.routes.was
	cluster := side.ClusterOf(u.Old).GetName()
	compared := 0
	for _, p := range proxiesUsing(c.Old, u.OldUse, cluster) {
		compared += len(p.Senders(cluster))
	}

	switch {
	case !slices.ContainsFunc(selections.Matches, func(labels map[string]any) bool { return len(labels) > 0 }):
		return subsetsUnknown
	case compared < len(selections.Matches):
		return routesNearby
	case slices.ContainsFunc(selections.Matches, func(labels map[string]any) bool { return len(labels) == 0 }):
		return someRoutes
	}
	return allRoutes
}

// selectsSubsets reports whether routes or filters decide which hosts get Envoy's requests, and not --metadata-match.
func (u *update) selectsSubsets() bool { return u.routes != nil && len(u.after.MetadataMatch) == 0 }

// mayHaveOtherRequests reports whether a filter, or a route that the input lacks, may select any subset.
func (u *update) mayHaveOtherRequests() bool {
	return u.isJudgedByLabels || !u.routes.showAllRequests() || u.routes.now.HasUnreadProxy()
}

// labelledSubsets returns the subsets that have a host in service.
func (u *update) labelledSubsets(r *eds.Resource) hostload.Subsets {
	return hostload.LabelledSubsets(side.ClusterOf(r), hostsInService(r), u.after.EnvoyVersion)
}

// labelsShowAllSubsets reports whether labelledSubsets leaves out none that a request could select. It leaves out those of
// single_host_per_subset and list_as_any, so the loss of one can pass if the routes are not compared.
func (u *update) labelsShowAllSubsets() bool {
	if !u.isApplied || !u.showsPolicy() || !u.Routed.Old.HasSubsets() {
		return false
	}

	config := policy.ForEnvoy(side.ClusterOf(u.Routed.Old), envoyapi.NewestEnvoy)
	isPerHost := func(s policy.SubsetSelector) bool { return s.SingleHostPerSubset }
	return config.Subset != nil && !config.Subset.ListAsAny && !slices.ContainsFunc(config.Subset.Selectors, isPerHost)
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
func proxiesUsing(s *side.Index, a *workspace.Assignment, cluster string) []*side.Proxy {
	if a.Deployment == nil {
		return nil
	}

	var users []*deployment.Deployment
	if cluster == a.ClusterName() {
		users = a.Deployment.RoutingOf(a.Resource).Users
	} else {
		users = a.Deployment.UsersOf(cluster)
	}

	proxies := grouping.Map(grouping.Distinct(append(users, a.Deployment)), func(d *deployment.Deployment) *side.Proxy { return s.ProxyOf[d] })
	return slices.DeleteFunc(proxies, func(p *side.Proxy) bool { return p == nil })
}

// applySubsets accounts for the fact that the shares of a cluster are those of requests without metadata.
func (u *update) applySubsets(r *result.Result) {
	switch u.subsets {
	case allRoutes: // the routes show the effect
		dropEnvoyTraffic(r)
	case subsetsUnknown:
		u.isJudgedByLabels = r.ChangesOnlyMembers() && u.labelsShowAllSubsets()
		if !u.isJudgedByLabels {
			markNotComputed(r)
		}
		r.AddNotes(diag.Notef("subsets-unknown",
			"no route in the input says which subsets requests select; use --metadata-match KEY=VALUE").About(r.Name))
	case routesNearby:
		if !slices.ContainsFunc(u.routes.was.Matches, func(labels map[string]any) bool { return len(labels) == 0 }) {
			dropEnvoyTraffic(r)
		}
	case noSubsets, someRoutes:
	}
}

func dropEnvoyTraffic(r *result.Result) {
	r.Traffic = slices.DeleteFunc(r.Traffic, func(t diff.Traffic) bool { return t.Client == diag.Envoy.String() && result.IsAccepted(&t) })
}
