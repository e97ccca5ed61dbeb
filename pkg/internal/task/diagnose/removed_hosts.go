package diagnose

import (
	"fmt"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/internal/read/hoststatus"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// addRemovedHosts adds the hosts that stay in use although the control plane has removed them. If the new assignment cannot
// replace them, it is the fault, and removing them would cause an outage.
func (w *walk) addRemovedHosts(p *part) {
	var removed hostGroups
	var listed, usable int
	for _, status := range p.resource.Hosts {
		isHealthy := hoststatus.EffectiveHealth(status) <= corev3.HealthStatus_HEALTHY
		isRemoved := status.GetHealthStatus().GetPendingDynamicRemoval()
		switch {
		case isRemoved && isHealthy:
			address := simulate.EnvoyAddress(status.GetAddress())
			removed.add(explanation{}, address, 0, func() []Evidence {
				return []Evidence{w.hostEvidence(p, address, "health_flags", "pending_dynamic_removal")}
			})
		case isRemoved, hoststatus.EDSHealth(status) == corev3.HealthStatus_DRAINING:
		case isHealthy:
			listed++
			usable++
		default:
			listed++
		}
	}
	if len(removed) == 0 {
		return
	}
	const keep = "; keep the removed hosts running until then"
	g := removed[0]
	c := p.cause(pendingRemoval, NotApplied, atHost, g.subject(p.Name, "was", "were")+" removed by the control plane", "", g.evidence...)
	const stays = "a host stays in use while it passes health checks"
	switch wouldPanic := 2*usable < listed; {
	case listed == 0:
		c.Message = "the new assignment has no endpoints; " + c.Message + ", and requests succeed only because " + stays
		c.Fix = "add endpoints to the assignment" + keep
	case wouldPanic:
		c.Message = fmt.Sprintf("the new assignment is unusable, since %d of its %d hosts are healthy; %s, but %s", usable, listed, c.Message, stays)
		c = w.withHealth(p, c)
		c.Fix = "correct the addresses and ports in the assignment, or repair its hosts" + keep
	default:
		c.Message += ", but " + stays
		c.Fix = "set ignore_health_on_host_removal in the cluster"
	}
	w.add(c)
}
