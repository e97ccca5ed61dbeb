package deployment

import (
	"maps"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/pkg/eds"
)

// SpareHosts returns the virtual hosts that count only for a request that names them. d may be nil.
func (d *Deployment) SpareHosts() controlplane.SpareHosts {
	if d == nil {
		return nil
	}
	d.Chains()
	return d.routing.spare
}

func (d *Deployment) findSpareHosts(chains []*Chain) controlplane.SpareHosts {
	if d.whole != nil {
		return d.whole.SpareHosts()
	}

	configs := map[*routev3.RouteConfiguration]bool{}
	for _, c := range chains {
		configs[c.Config] = true
	}
	hosts := controlplane.VirtualHosts(slices.Collect(maps.Keys(configs))...)
	return controlplane.FindSpareHosts(hosts, d.clusterNames, d.set.inputs.Registries[d.File])
}

// clusterNames returns the names of the clusters that the proxy may have. A name can repeat.
func (d *Deployment) clusterNames() []string {
	if !d.bootstrapIsComplete() {
		return slices.Collect(maps.Keys(d.set.clusterNames))
	}
	return slices.AppendSeq(slices.Collect(maps.Keys(d.clusters)), maps.Keys(d.Bootstrap.Assignments))
}

// UsedHosts returns the virtual hosts of the chain without the spare ones.
func (c *Chain) UsedHosts() []*routev3.VirtualHost {
	return c.Spare.RemoveFrom(c.Config).GetVirtualHosts()
}

// IsBuiltIn reports whether a resource is a cluster that a mesh has for the traffic that belongs to no service.
func IsBuiltIn(r *eds.Resource) bool {
	if r.Cluster == nil {
		return r.Reported() && controlplane.IsBuiltIn(r.ClusterName(), nil, r.Assignment)
	}
	return controlplane.IsBuiltIn(r.ClusterName(), r.Cluster.Message, r.Assignment)
}

// HasBuiltIn is IsBuiltIn for the name of a cluster, which decides alone if the input lacks the cluster. d may be nil.
func (d *Deployment) HasBuiltIn(cluster string) bool {
	if !controlplane.IsBuiltIn(cluster, nil, nil) {
		return false
	}
	if r := d.Assignment(cluster); r != nil {
		return IsBuiltIn(r)
	}
	return !d.Lacks(cluster)
}
