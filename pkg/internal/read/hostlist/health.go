package hostlist

import (
	"fmt"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

type healthState struct {
	status corev3.HealthStatus
	words  []string // folded
}

// healthStates runs from the best state to the worst. Besides Envoy's own names, it has those of Consul, load balancers and
// virtual machines.
var healthStates = []healthState{
	{corev3.HealthStatus_UNKNOWN, []string{"unknown"}},
	{corev3.HealthStatus_HEALTHY, []string{"healthy", "passing", "up", "ready", "running"}},
	{corev3.HealthStatus_DEGRADED, []string{"degraded", "warning"}},
	{corev3.HealthStatus_DRAINING, []string{"draining", "drain", "drained", "terminating"}},
	{corev3.HealthStatus_TIMEOUT, []string{"timeout"}},
	{corev3.HealthStatus_UNHEALTHY, []string{
		"unhealthy", "critical", "maintenance", "down", "notready", "pending", "stopping", "stopped", "shuttingdown", "terminated",
	}},
}

// healthRank returns the index of a word in healthStates, or -1.
func healthRank(word string) int {
	word = fold(word)
	return slices.IndexFunc(healthStates, func(s healthState) bool { return slices.Contains(s.words, word) })
}

// addHealth sets the host's health. If several columns give one, the worst counts.
func (h *Host) addHealth(word string) error {
	rank := healthRank(word)
	if rank < 0 {
		var names []string
		for _, s := range healthStates {
			names = append(names, s.status.String())
		}
		return fmt.Errorf("unknown health status %q; must be one of %s", word, strings.Join(names, ", "))
	}
	if !h.HasHealth || rank > healthRank(h.Endpoint.GetHealthStatus().String()) {
		h.Endpoint.HealthStatus = healthStates[rank].status
	}
	h.HasHealth = true
	return nil
}
