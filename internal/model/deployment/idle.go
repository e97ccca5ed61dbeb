package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/internal/read/decode"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// IsIdle reports whether routes name the cluster of an assignment, all with a written weight of 0, and nothing else in the input
// may send requests to its hosts. A cluster that no route names is not idle, because its routes may be elsewhere. d may be nil.
func (d *Deployment) IsIdle(r *eds.Resource, clients []diag.Client) bool {
	if d == nil || r.Cluster == nil {
		return false
	}

	cluster := r.ClusterName()
	users := d.UsersOf(cluster)
	hasWeight := func(p *Deployment) bool { return slices.ContainsFunc(p.Senders(cluster), Sender.MayHaveWeight) }
	if slices.ContainsFunc(users, hasWeight) {
		return false
	}
	if !haveSameHosts(d.Assignment(cluster), r) { // the routes are linked with another version of the hosts
		return false
	}

	var senders []Sender
	all := slices.Concat(users, d.set.Deployments)
	for i, p := range all {
		if i < len(users) || haveSameHosts(p.Assignment(cluster), r) {
			senders = append(senders, p.Senders(cluster)...)
		}
	}
	if slices.Contains(clients, diag.GRPC) && !slices.ContainsFunc(senders, Sender.mayServeGRPC) {
		return false
	}
	return len(senders) > 0 && !slices.ContainsFunc(all, func(p *Deployment) bool { return p.maySendTo(r) })
}

// mayServeGRPC is false for the routes of an Envoy's listener, which say nothing about gRPC clients.
func (s Sender) mayServeGRPC() bool {
	return s.Chain.Listener == nil || s.Chain.Listener.GetApiListener() != nil
}

func haveSameHosts(cluster, hosts *eds.Resource) bool {
	return cluster != nil && cluster.Kind() == eds.KindAssignment && cluster.File == hosts.File && cluster.Name == hosts.Name
}

// maySendTo reports whether a proxy may give requests to some hosts, whether or not it was linked with them.
func (d *Deployment) maySendTo(hosts *eds.Resource) bool {
	name := hosts.ClusterName()
	isUndefined := d.Assignment(name) == nil // its file may be merged with the one that has the cluster
	if isUndefined && (len(d.Senders(name)) > 0 || !d.Lacks(name)) && d.mayUse(name) {
		return true
	}

	return slices.ContainsFunc(append(d.knownClusters(), d.Assignment(name)), func(r *eds.Resource) bool {
		awaitsHosts := r != nil && r.Kind() != eds.KindAssignment && r.Name == hosts.Name
		return (awaitsHosts || haveSameHosts(r, hosts)) && d.mayUse(r.ClusterName())
	})
}

func (d *Deployment) mayUse(cluster string) bool {
	switch {
	case slices.ContainsFunc(d.Senders(cluster), Sender.MayHaveWeight), len(d.AggregatesOver(cluster)) > 0:
		return true
	case d.HasUnknownRoutes(), d.hasUnfinishedRoutes():
		return true
	}
	return d.MayCall(cluster)
}

// hasUnfinishedRoutes reports whether a script or a server seems to complete the routes, so that they may lead to any cluster.
func (d *Deployment) hasUnfinishedRoutes() bool {
	isUndefined := func(cluster string) bool { return d.Assignment(cluster) == nil }
	if slices.ContainsFunc(slices.Concat(d.RoutedClusters(), d.MirrorClusters()), isUndefined) {
		return true
	}

	return slices.ContainsFunc(d.Chains(), func(c *Chain) bool {
		hasEmptyRDS := c.HTTP.GetRds() != nil && len(c.Config.GetVirtualHosts()) == 0
		return hasEmptyRDS || slices.ContainsFunc(c.Parts, func(p Part) bool { return d.set.hasUnreadRoutes[p.File] })
	})
}

// losesValueOfRoute reports whether a problem is about a value that could not be read, such as "weight: __BLUE__", in a route or
// among the clusters of a TCP proxy. The settings that a route has for a filter do not count.
func losesValueOfRoute(p diag.Problem) bool {
	isBelow := func(field string) bool { return slices.Contains(p.Path, diag.Step{Name: field}) }
	isInRoute := isBelow("routes") || isBelow("weighted_clusters")
	return decode.IsFatal(p.Rule) && isInRoute && !isBelow("typed_per_filter_config")
}
