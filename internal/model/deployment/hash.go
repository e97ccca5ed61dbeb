package deployment

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	commonv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/common/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// BalancerHashPolicy returns the hash_policy of a cluster's ring hash or Maglev load balancer.
func BalancerHashPolicy(c *clusterv3.Cluster) (policies []*routev3.RouteAction_HashPolicy) {
	envoyapi.Walk(c.GetLoadBalancingPolicy(), nil, func(v envoyapi.Visit) bool {
		if config, ok := v.Message.(*commonv3.ConsistentHashingLbConfig); ok {
			policies = config.GetHashPolicy()
		}
		return policies == nil
	})
	return policies
}

// NeverHashed reports whether routes lead to a cluster, and neither they nor the cluster have a hash_policy. d may be nil.
func (d *Deployment) NeverHashed(c *clusterv3.Cluster) bool {
	u := d.Usage(c.GetName())
	isRouted := u.HTTP || u.TCP
	if !isRouted || u.Hashed {
		return false
	}
	return len(BalancerHashPolicy(c))+len(envoyapi.HTTPOptions(c).GetHashPolicy()) == 0
}
