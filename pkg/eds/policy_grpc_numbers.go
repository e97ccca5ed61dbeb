package eds

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/document"
)

// GRPCPolicy is GRPCPolicy of the cluster's message. Envoy reads fractions and large integers in the YAML of a Struct as
// strings; to gRPC a control plane sends the numbers that they are.
func (c *Cluster) GRPCPolicy(client grpclib.Client) policy.Config {
	m := c.Message
	if c.grpcPolicy == nil {
		return policy.ForGRPC(client, m)
	}
	return policy.ForGRPC(client, &clusterv3.Cluster{
		ClusterDiscoveryType: m.GetClusterDiscoveryType(), LbPolicy: m.GetLbPolicy(), LbConfig: m.GetLbConfig(), LoadBalancingPolicy: c.grpcPolicy,
	})
}

// policyWithNumbers is the load_balancing_policy of a cluster with the numbers as they are written.
func (r *reader) policyWithNumbers(n document.Node, p placement) *clusterv3.LoadBalancingPolicy {
	m := &clusterv3.Cluster{}
	d := r.newDecoder(p.where)
	d.AllowTypeKey, d.Skip, d.StructNumbers = true, "load_assignment", true
	d.Decode(n, m)
	return m.GetLoadBalancingPolicy()
}
