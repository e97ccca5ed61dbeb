package hostlist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

type healthState struct {
	status corev3.HealthStatus
	words  []string // folded
}

// Ranks in healthStates.
const (
	onlyRunning = 0 // a machine that is switched on, which says nothing about its service
	firstDown   = 4
	notRunning  = 7
)

// healthStates runs from the best state to the worst. Besides Envoy's own names, it has those of Consul, load balancers and
// virtual machines.
var healthStates = []healthState{
	onlyRunning: {corev3.HealthStatus_UNKNOWN, []string{"running", "active", "online", "enabled", "on", "poweredon", "poweron", "started", "checkspassed"}},
	{corev3.HealthStatus_UNKNOWN, []string{"unknown"}},
	{corev3.HealthStatus_HEALTHY, []string{"healthy", "passing", "up", "ready", "ok", "inservice"}},
	{corev3.HealthStatus_DEGRADED, []string{"degraded", "warning"}},
	firstDown: {corev3.HealthStatus_DRAINING, []string{"draining", "drain", "drained", "terminating"}},
	{corev3.HealthStatus_TIMEOUT, []string{"timeout"}},
	{corev3.HealthStatus_UNHEALTHY, []string{
		"unhealthy", "critical", "maintenance", "down", "notready", "outofservice", "failed", "inactive", "offline", "disabled",
		"initial", "initializing", "impaired", "crashloopbackoff",
	}},
	notRunning: {corev3.HealthStatus_UNHEALTHY, []string{
		"pending", "provisioning", "starting", "stopping", "stopped", "shuttingdown", "shutdown", "shutoff", "terminated", "deleted",
		"off", "poweredoff", "poweroff", "halted", "exited", "paused", "suspending", "suspended", "deallocating", "deallocated",
		"stopped(deallocated)", "staging", "repairing", "containercreating", "deleting",
	}},
}

// stateAffix matches what vendors put around a state: "PowerState/running", "VM running", "2/2 checks passed", "Pending:Wait".
var stateAffix = regexp.MustCompile(`^(powerstate/|vm|2/2|3/3)|:(wait|proceed)$`)

// healthRank returns the index of a word in healthStates, or -1.
func healthRank(word string) int {
	word = stateAffix.ReplaceAllString(fold(word), "")
	return slices.IndexFunc(healthStates, func(s healthState) bool { return slices.Contains(s.words, word) })
}

// addHealth sets the host's health. If several columns give one, the worst counts.
func (h *Host) addHealth(word string) error {
	rank := healthRank(word)
	if rank < 0 {
		var names []string
		for _, s := range healthStates[onlyRunning+1 : notRunning] {
			names = append(names, s.status.String())
		}
		return fmt.Errorf("unknown health status %q; must be one of %s", word, strings.Join(names, ", "))
	}
	if !h.HasHealth || rank > h.healthRank {
		h.Endpoint.HealthStatus = healthStates[rank].status
		h.healthRank = rank
	}
	h.HasHealth = true
	return nil
}

// SetHealth gives the host a health that does not come from a column.
func (h *Host) SetHealth(status corev3.HealthStatus) {
	h.Endpoint.HealthStatus = status
	h.healthRank = healthRank(status.String())
	h.HasHealth = true
}

// IsStopped reports whether the list says that the machine is not running.
func (h *Host) IsStopped() bool { return h.healthRank == notRunning }

// Overrides reports whether the list's health replaces the health that an endpoint has. UNKNOWN equals HEALTHY, as it does
// for clients. A machine that is merely running is no longer UNHEALTHY, but may still be drained.
func (h *Host) Overrides(current corev3.HealthStatus) bool {
	listed := h.Endpoint.GetHealthStatus()
	switch {
	case !h.HasHealth:
		return false
	case h.healthRank == onlyRunning:
		return current == corev3.HealthStatus_UNHEALTHY
	}
	return listed != current && max(listed, current) > corev3.HealthStatus_HEALTHY
}
