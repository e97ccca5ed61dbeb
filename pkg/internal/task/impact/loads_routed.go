package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// dispatch is where one version of a route or aggregate cluster sends its requests.
type dispatch struct {
	side    *side
	proxy   *deployment.Deployment
	targets []simulate.Target
}

func (d *dispatch) clusters() []string {
	return grouping.Distinct(grouping.Map(d.targets, func(t simulate.Target) string { return t.Cluster }))
}

// addRouteLoads gives a route load factors over the hosts that it reaches.
func (c *chainComparison) addRouteLoads(r *Result, was, now *route.Flow) {
	if len(r.Traffic) == 0 {
		return
	}
	g := hostGroup{
		was: &dispatch{c.was, c.proxies.Old.Deployment, c.proxies.Old.targetsOf(was, diag.Envoy)},
		now: &dispatch{c.now, c.proxies.New.Deployment, c.proxies.New.targetsOf(now, diag.Envoy)},
	}
	if name := g.onlyCluster(); name != "" && !mayHaveSubsets(g.now.proxy.Assignment(name)) {
		return // the cluster's own result has the same factors
	}

	var groups []hostGroup
	for i := range r.Traffic {
		g.traffic = &r.Traffic[i]
		groups = append(groups, g)
	}
	c.addLoads(r, groups)

	if r.loadGap == noLoadGap && slices.ContainsFunc(r.reasons, Reason.isRoutedLoad) {
		for _, cluster := range append(g.now.clusters(), servingClusters(r.Traffic[0].After)...) {
			hosts := c.now.sharedHostsOf(g.now.proxy.Assignment(cluster))
			hosts.judged.results = append(hosts.judged.results, r)
		}
	}
}

// onlyCluster returns the cluster or aggregate that gets all of a group's requests in both versions, or "".
func (g hostGroup) onlyCluster() string {
	if names := g.now.clusters(); len(names) == 1 && slices.Equal(names, g.was.clusters()) {
		return names[0]
	}
	return ""
}

func servingClusters(r *simulate.Result) (names []string) {
	for _, cluster := range r.Clusters {
		if cluster.Share > 0 {
			names = append(names, cluster.Name)
		}
	}
	return names
}

// assignmentAt names the assignment through which a host gets the requests.
func (d *dispatch) assignmentAt(address string, r *simulate.Result) string {
	i := slices.IndexFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Address == address && e.Share > 0 })
	return d.proxy.Assignment(r.Endpoints[i].Cluster).Name
}

// gap says why a result may not stand for all requests to its hosts. The rates of routes are unknown, so it does only if they
// are all alike.
func (d *dispatch) gap(r *simulate.Result, o *simulate.Options) loadGap {
	for _, cluster := range append(d.clusters(), servingClusters(r)...) {
		assignment := d.proxy.Assignment(cluster)
		if assignment == nil || r.Untraced+r.Unavailable > negligible {
			return gapUnknownHosts
		}

		hosts := d.side.sharedHostsOf(assignment)
		if hosts.routing == nil {
			hosts.users = append(hosts.users, clusterOfProxy{d.proxy, cluster})
			hosts.routing = routingOf(slices.Concat(hosts.users, d.side.possibleUsers(hosts)), o)
		}
		switch {
		case hosts.routing.gap != noLoadGap:
			return hosts.routing.gap
		case hosts.routing.division != route.DivisionOf(d.targets):
			return gapOtherRoutes
		}
	}
	return noLoadGap
}

// sharedHosts is what one side knows about an assignment, under all the clusters and proxies that use it.
type sharedHosts struct {
	users   []clusterOfProxy
	routing *hostRouting // nil until it is needed
	judged  judgedRoutes
}

type clusterOfProxy struct {
	proxy *deployment.Deployment
	name  string
}

// hostRouting is how all routes divide their requests to an assignment, or why that is unknown.
type hostRouting struct {
	division route.Division
	gap      loadGap
}

type assignmentID struct{ file, name string }

func (s *side) sharedHostsOf(r *eds.Resource) *sharedHosts {
	key := assignmentID{r.File, r.Name}
	if lacksEDS(r) { // Envoy ignores the name of an inline assignment
		key.name = r.ClusterName()
	}
	if s.sharedHosts[key] == nil {
		s.sharedHosts[key] = &sharedHosts{}
	}
	return s.sharedHosts[key]
}

// possibleUsers returns the proxies that have a cluster of some hosts, and whose unknown routes could lead to it.
func (s *side) possibleUsers(hosts *sharedHosts) (users []clusterOfProxy) {
	for _, p := range s.proxies {
		if !p.MayLackSenders() {
			continue
		}
		for _, known := range hosts.users {
			if r := p.Assignment(known.name); r != nil && s.sharedHostsOf(r) == hosts {
				users = append(users, clusterOfProxy{p.Deployment, known.name})
			}
		}
	}
	return users
}

func routingOf(users []clusterOfProxy, o *simulate.Options) *hostRouting {
	var all []route.Selections
	for _, user := range grouping.Distinct(users) {
		selected := route.SelectedSubsets(user.proxy, user.name, o)
		isFiltered := slices.ContainsFunc(selected.Routes, route.Selection.FilterMayChooseSubset)
		switch {
		case isFiltered && user.proxy.Assignment(user.name).HasSubsets():
			return &hostRouting{gap: gapFilter}
		case !selected.IsComplete && !selected.HasAllRoutes():
			return &hostRouting{gap: gapOtherRoutes}
		}
		all = append(all, selected)
	}
	return &hostRouting{division: route.CommonDivision(all)}
}

// hasJudgedRoute reports whether a route has load factors for all requests to a result's assignment, and they rest on no guess.
func (r *Result) hasJudgedRoute() bool {
	return r.judged != nil && slices.ContainsFunc(r.judged.results, func(judged *Result) bool { return judged.doubt == "" })
}

// routeFailsLike reports whether a route to a result's hosts exceeds a limit, and has the approval of the result's own load.
func (r *Result) routeFailsLike(load Reason, limit float64) bool {
	failsAlike := func(routed Reason) bool {
		return routed.isRoutedLoad() && routed.Accept == load.Accept && routed.Load.Exceeds(limit)
	}
	return slices.ContainsFunc(r.judged.results, func(judged *Result) bool {
		return judged.doubt == "" && slices.ContainsFunc(judged.reasons, failsAlike)
	})
}

func (r Reason) isRoutedLoad() bool { return r.Load != nil && r.Load.isRouted }

// isFailure is for the reasons that no policy has judged yet. A route has one for its load, however low that is.
func (r Reason) isFailure() bool { return r.Level == Fail && !r.isRoutedLoad() }

// judgedRoutes has the routes whose load factors stand for all requests to the hosts of an assignment. The results of that
// assignment share it, because the routes are compared after them.
type judgedRoutes struct {
	results []*Result
}
