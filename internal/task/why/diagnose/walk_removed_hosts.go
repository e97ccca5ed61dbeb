package diagnose

import (
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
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
			removed.add(&simulate.Endpoint{Address: address}, explanation{}, "", func() []Evidence {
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

	w.add(w.removalCause(p, removed[0], listed, usable))
}

// removalCause describes removed hosts, given how many hosts the new assignment lists and how many of those are usable.
func (w *walk) removalCause(p *part, g *hostGroup, listed, usable int) Cause {
	const keep = "; keep the removed hosts running until then"
	const stays = "a host stays in use while it passes health checks"
	c := p.cause(pendingRemoval, NotApplied, atHost, describeRemoval(p, g), "", g.evidence...)

	isListed := func(h hostCounts) bool { return h.inService && !h.status.GetHealthStatus().GetPendingDynamicRemoval() }
	tried, newHostsFail := w.proxies[p.proxy].attemptsAfterFix(p.Name, isListed)
	switch wouldPanic := 2*usable < listed; {
	case listed == 0:
		c.Message = "the new assignment has no endpoints; " + c.Message + ", and requests succeed only because " + stays
		c.Fix = "add endpoints to the assignment" + keep
	case wouldPanic:
		c.Message = fmt.Sprintf("the new assignment is unusable, since %d of its %d hosts are healthy; %s, but %s", usable, listed, c.Message, stays)
		c = w.withHealth(p, c)
		c.Fix = "correct the addresses and ports in the assignment, or repair its hosts" + keep
	case newHostsFail:
		c.Message = fmt.Sprintf("the hosts of the new assignment pass their health checks, but failed %d of %s; %s, but %s",
			tried.failed, escape.Count(int(tried.total), "request"), c.Message, stays)
		c.Fix = "repair the new hosts, or correct their addresses and ports in the assignment" + keep
	default:
		c.Message += ", but " + stays
		c.Fix = "set ignore_health_on_host_removal in the cluster"
		if tried.total == 0 {
			c.Fix += ", after checking that the new hosts can serve requests"
		}
	}
	return c
}

// describeRemoval says what the control plane did to some hosts. The user may still find their addresses in the assignment.
func describeRemoval(p *part, removed *hostGroup) string {
	copies := hoststatus.CopiesOf(p.resource.Hosts)
	isHeldTwice := func(address string) bool { return len(copies[address]) > 1 }
	subject := removed.subject(p.Name, "was", "were")
	switch {
	case grouping.Every(removed.addresses, isHeldTwice):
		return subject + " replaced by a second host with the same address and another health_check_config"
	case slices.ContainsFunc(removed.addresses, isHeldTwice):
		return subject + " removed by the control plane, or replaced by a second host with another health_check_config"
	}
	return subject + " removed by the control plane"
}
