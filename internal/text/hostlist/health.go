package hostlist

import (
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/hint"
)

// The ranks of states, from the best to the worst.
const (
	onlyRunning = iota // a machine that is switched on, which says nothing about its service
	unknown
	healthy
	degraded
	draining
	timedOut
	unhealthy
	notRunning

	firstDown = draining
)

var statusOfRank = []corev3.HealthStatus{
	onlyRunning: corev3.HealthStatus_UNKNOWN,
	unknown:     corev3.HealthStatus_UNKNOWN,
	healthy:     corev3.HealthStatus_HEALTHY,
	degraded:    corev3.HealthStatus_DEGRADED,
	draining:    corev3.HealthStatus_DRAINING,
	timedOut:    corev3.HealthStatus_TIMEOUT,
	unhealthy:   corev3.HealthStatus_UNHEALTHY,
	notRunning:  corev3.HealthStatus_UNHEALTHY,
}

// addHealth sets the host's health. If several columns give one, the worst counts.
func (h *Host) addHealth(word string) error {
	rank := healthRank(word)
	if rank < 0 {
		var names []string
		for _, s := range statusOfRank[unknown:notRunning] {
			names = append(names, s.String())
		}
		return hint.Errorf("unknown health status %q; must be one of %s", word, strings.Join(names, ", "))
	}
	if !h.HasHealth || rank > h.healthRank {
		h.Endpoint.HealthStatus = statusOfRank[rank]
		h.healthRank = rank
	}
	h.HasHealth = true
	h.changesDrains = h.changesDrains || changesDrains(word)
	return nil
}

// SetHealth gives the host a health that does not come from a column.
func (h *Host) SetHealth(status corev3.HealthStatus) {
	h.Endpoint.HealthStatus = status
	h.healthRank = healthRank(status.String())
	h.HasHealth = true
	h.changesDrains = true
}

// IsStopped reports whether the list says that the machine is not running.
func (h *Host) IsStopped() bool { return h.healthRank == notRunning }

// Overrides reports whether the list's health replaces the health that an endpoint has. UNKNOWN equals HEALTHY, as it does
// for clients. A machine that is merely running is no longer UNHEALTHY, and no machine's state touches a drain.
func (h *Host) Overrides(current corev3.HealthStatus) bool {
	listed := h.Endpoint.GetHealthStatus()
	switch {
	case !h.HasHealth, current == corev3.HealthStatus_DRAINING && !h.changesDrains:
		return false
	case h.healthRank == onlyRunning:
		return current == corev3.HealthStatus_UNHEALTHY
	}
	return listed != current && max(listed, current) > corev3.HealthStatus_HEALTHY
}
