package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Peers returns the deployments that were linked together with d, including d.
func (d *Deployment) Peers() []*Deployment { return d.set.Deployments }

// HasHostsOf reports whether the proxy gives the cluster of an assignment that very assignment.
func (d *Deployment) HasHostsOf(r *eds.Resource) bool {
	return haveSameHosts(d.Assignment(r.ClusterName()), r)
}

// MayServeGRPC is false for the routes of an Envoy's listener, which say nothing about gRPC clients.
func (s Sender) MayServeGRPC() bool {
	return s.Chain.Listener == nil || s.Chain.Listener.GetApiListener() != nil
}

func haveSameHosts(cluster, hosts *eds.Resource) bool {
	return cluster != nil && cluster.Kind() == eds.KindAssignment && cluster.File == hosts.File && cluster.Name == hosts.Name
}

// MaySendTo reports whether a proxy may give requests to some hosts, whether or not it was linked with them.
func (d *Deployment) MaySendTo(hosts *eds.Resource) bool {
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
