package eds

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
)

// Reported tells whether the assignment is one that a running Envoy rebuilt from its hosts. That includes the saved output
// of fetch --admin, which is recognized by the defaults that Envoy spells out.
func (r *Resource) Reported() bool {
	if r.Shape == ShapeConfigDump || r.Shape.ListsHosts() {
		return true
	}

	hasClusterFromFlag := r.Source == FromCDS && r.Cluster != nil && r.Cluster.FromFlag // a static cluster changes the source
	saved := r.Source == FromFile || hasClusterFromFlag
	return saved && len(r.Assignment.GetEndpoints()) > 0 && spellsOutDefaults(r.Assignment)
}

// HealthMayBeLocal tells whether an endpoint is not healthy and the input does not say who decided that: the control plane,
// or the proxy's own health checks and outlier detection.
func (r *Resource) HealthMayBeLocal() bool {
	checked := r.Cluster == nil || len(r.Cluster.Message.GetHealthChecks()) > 0 || r.Cluster.Message.GetOutlierDetection() != nil
	if !checked || r.Hosts != nil || !r.Reported() {
		return false
	}

	return anyEndpoint(r.Assignment, func(e *endpointv3.LbEndpoint) bool {
		return e.GetHealthStatus() != corev3.HealthStatus_HEALTHY && e.GetHealthStatus() != corev3.HealthStatus_UNKNOWN
	})
}

func spellsOutDefaults(cla *endpointv3.ClusterLoadAssignment) bool {
	return cla.GetPolicy().GetOverprovisioningFactor() != nil && !anyEndpoint(cla, func(e *endpointv3.LbEndpoint) bool {
		return e.GetHealthStatus() == corev3.HealthStatus_UNKNOWN || e.GetLoadBalancingWeight() == nil || e.GetEndpoint().GetHealthCheckConfig() == nil
	})
}

func anyEndpoint(cla *endpointv3.ClusterLoadAssignment, test func(*endpointv3.LbEndpoint) bool) bool {
	return slices.ContainsFunc(cla.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return slices.ContainsFunc(g.GetLbEndpoints(), test) })
}
