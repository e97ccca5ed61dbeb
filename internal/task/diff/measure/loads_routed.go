package measure

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Dispatch is where one version of a route or aggregate cluster sends its requests.
type Dispatch struct {
	Side    *side.Index            // of this version
	Proxy   *deployment.Deployment // whose clusters the targets name
	Targets []simulate.Target      // with their shares of the requests
}

// Clusters returns the clusters of the targets, each once.
func (d *Dispatch) Clusters() []string {
	return grouping.Distinct(grouping.Map(d.Targets, func(t simulate.Target) string { return t.Cluster }))
}

// OnlyCluster returns the cluster or aggregate that gets all of a group's requests in both versions, or "".
func (g HostGroup) OnlyCluster() string {
	if names := g.New.Clusters(); len(names) == 1 && slices.Equal(names, g.Old.Clusters()) {
		return names[0]
	}
	return ""
}

// ServingClusters returns the clusters that get any requests.
func ServingClusters(r *simulate.Result) (names []string) {
	for _, cluster := range r.Clusters {
		if cluster.Share > 0 {
			names = append(names, cluster.Name)
		}
	}
	return names
}

// assignmentAt names the assignment through which a host gets the requests.
func (d *Dispatch) assignmentAt(address string, r *simulate.Result) string {
	i := slices.IndexFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Address == address && e.Share > 0 })
	return d.Proxy.Assignment(r.Endpoints[i].Cluster).Name
}

// standsForAll reports whether the traffic of a route or aggregate cluster shows the true load of its hosts. The rates of routes
// are unknown, so it does only if it stays in one cluster, and all routes to its hosts are alike.
func (g HostGroup) standsForAll(t *diff.Traffic, o *simulate.Options) bool {
	return g.OnlyCluster() != "" && g.Old.isLikeAllRoutes(t.Before, o) && g.New.isLikeAllRoutes(t.After, o)
}

func (d *Dispatch) isLikeAllRoutes(r *simulate.Result, o *simulate.Options) bool {
	for _, cluster := range append(d.Clusters(), ServingClusters(r)...) {
		assignment := d.Proxy.Assignment(cluster)
		if assignment == nil || r.Unavailable > result.Negligible {
			return false
		}

		hosts := d.Side.SharedHostsOf(assignment)
		if hosts.Division == nil {
			hosts.Users = append(hosts.Users, side.ClusterOfProxy{Proxy: d.Proxy, Name: cluster})
			hosts.Division = new(commonDivision(slices.Concat(hosts.Users, possibleUsers(d.Side, hosts)), o))
		}
		if *hosts.Division != route.DivisionOf(d.Targets) {
			return false
		}
	}
	return true
}

// possibleUsers returns the proxies that have a cluster of some hosts, and whose unknown routes could lead to it.
func possibleUsers(s *side.Index, hosts *side.SharedHosts) (users []side.ClusterOfProxy) {
	for _, p := range s.AllProxies {
		if !p.MayLackSenders() {
			continue
		}
		for _, known := range hosts.Users {
			if r := p.Assignment(known.Name); r != nil && s.SharedHostsOf(r) == hosts {
				users = append(users, side.ClusterOfProxy{Proxy: p.Deployment, Name: known.Name})
			}
		}
	}
	return users
}

// commonDivision is empty if the routes to some hosts differ or are not all known, or a filter may choose their subsets.
func commonDivision(users []side.ClusterOfProxy, o *simulate.Options) route.Division {
	var all []route.Selections
	for _, user := range grouping.Distinct(users) {
		selected := route.SelectedSubsets(user.Proxy, user.Name, o)
		isFiltered := slices.ContainsFunc(selected.Routes, route.Selection.FilterMayChooseSubset)
		switch {
		case isFiltered && user.Proxy.Assignment(user.Name).HasSubsets():
			return ""
		case !selected.IsComplete && !selected.HasAllRoutes():
			return ""
		}
		all = append(all, selected)
	}
	return route.CommonDivision(all)
}
