package grpclib

import (
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
)

// IsAggregate reports whether the client takes a cluster for an aggregate cluster.
func (c Client) IsAggregate(m *clusterv3.Cluster) bool {
	if c.Has(FindsTypesByMessage) {
		return m.GetClusterType().GetTypedConfig().MessageName() == "envoy.extensions.clusters.aggregate.v3.ClusterConfig"
	}
	return m.GetClusterType().GetName() == "envoy.clusters.aggregate"
}

// ReadsPolicy reports whether the client looks at either form of a cluster's load balancing policy.
func (c Client) ReadsPolicy(m *clusterv3.Cluster) bool {
	return !c.Has(SkipsAggregatePolicy) || !c.IsAggregate(m)
}

// ReadsLBPolicy reports whether the client looks at lb_policy and the settings beside it.
func (c Client) ReadsLBPolicy(m *clusterv3.Cluster) bool {
	return c.ReadsPolicy(m) && (m.GetLoadBalancingPolicy() == nil || !c.Has(SkipsReplacedLBPolicy))
}

// Failure is a setting with which a client accepts a cluster, and then fails every call to it.
type Failure struct{ Field, Reason, Hint string }

// FailureOf returns the failure of a cluster, if it has one apart from its policy.
func (c Client) FailureOf(m *clusterv3.Cluster) (_ Failure, found bool) {
	interval := m.GetOutlierDetection().GetInterval()
	if c.Has(FailsWithoutSweepInterval) && interval != nil && interval.AsDuration() == 0 && m.GetType() == clusterv3.Cluster_EDS {
		return Failure{"outlier_detection.interval", "the interval of outlier detection is 0", "remove it, or set it to 10s"}, true
	}

	if c.Has(FailsOnIPv6InDNS) && m.GetType() == clusterv3.Cluster_LOGICAL_DNS {
		for _, group := range m.GetLoadAssignment().GetEndpoints() {
			for _, e := range group.GetLbEndpoints() {
				if host := c.Host(e.GetEndpoint().GetAddress()); strings.Contains(host, ":") && !strings.HasPrefix(host, "[") {
					return Failure{"type", "the LOGICAL_DNS cluster has an IPv6 address", "use a host name, or an EDS cluster"}, true
				}
			}
		}
	}
	return Failure{}, false
}
