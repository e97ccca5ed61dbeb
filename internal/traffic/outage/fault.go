package outage

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Fault is why a cluster fails requests. It decides whether an aggregate cluster fails over, and whether the fault may be meant.
type Fault int

const (
	// BadHealth means that hosts are marked as down.
	BadHealth Fault = iota
	// Emptied means that the cluster has no hosts or only draining ones, in a file that the proxy loads.
	Emptied
	// EmptiedByServer is Emptied for any other assignment.
	EmptiedByServer
	// BadSetting means that connections fail. The hosts stay healthy unless they are checked.
	BadSetting
	// NoRealHost is BadSetting for hosts that may be placeholders, such as those with port 0.
	NoRealHost
	// Refusing means that requests are refused while the hosts stay healthy, as by a circuit breaker or for an empty subset.
	Refusing
)

// FaultOf returns the fault for which a cluster would lose its requests, as far as its hosts show that.
func FaultOf(r *eds.Resource) Fault {
	switch {
	case IsEmptyOrDrained(r) && r.IsLoadedByPath():
		return Emptied
	case IsEmptyOrDrained(r):
		return EmptiedByServer
	case failover.ReachesNoHost(r):
		return NoRealHost
	}
	return BadHealth
}

// IsDown reports whether a health_status marks a host as down or as being shut down.
func IsDown(health string) bool {
	return health == "UNHEALTHY" || health == "TIMEOUT" || health == "DRAINING"
}

// IsEmptyOrDrained reports whether an assignment has no host that is meant to serve.
func IsEmptyOrDrained(r *eds.Resource) bool {
	isMeantToServe := func(e *endpointv3.LbEndpoint) bool { return e.GetHealthStatus() != corev3.HealthStatus_DRAINING }
	return !slices.ContainsFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool {
		return slices.ContainsFunc(g.GetLbEndpoints(), isMeantToServe)
	})
}

// MayHaveHostInService reports whether an assignment has a host that is not down, or gets hosts from LEDS.
func MayHaveHostInService(cla *endpointv3.ClusterLoadAssignment) bool {
	isUp := func(e *endpointv3.LbEndpoint) bool { return !IsDown(e.GetHealthStatus().String()) }
	return slices.ContainsFunc(cla.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool {
		return g.GetLedsClusterLocalityConfig() != nil || slices.ContainsFunc(g.GetLbEndpoints(), isUp)
	})
}
