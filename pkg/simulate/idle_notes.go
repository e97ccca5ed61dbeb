package simulate

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/diag"
)

// dropIdleNotes removes the notes about how requests are divided within a priority if there is nothing to divide.
func (s *run) dropIdleNotes() {
	if !s.hasNothingToDivide() {
		return
	}
	idle := []string{"slow-start", "load-reports"}
	if s.o.RPS == 0 && len(s.o.Changes) == 0 { // rates and partial failures depend on the number of addresses
		idle = append(idle, "unresolved")
	}
	s.result.Notes = slices.DeleteFunc(slices.Clone(s.result.Notes), func(n diag.Note) bool { return slices.Contains(idle, n.Code) })
}

// hasNothingToDivide reports whether the assignment has one endpoint, or one healthy endpoint in each priority.
func (s *run) hasNothingToDivide() bool {
	seen, healthy := map[uint32]bool{}, true
	for _, group := range s.assignment().GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			if seen[group.GetPriority()] {
				return false
			}
			seen[group.GetPriority()] = true
			healthy = healthy && (e.GetHealthStatus() == corev3.HealthStatus_UNKNOWN || e.GetHealthStatus() == corev3.HealthStatus_HEALTHY)
		}
	}
	return len(s.result.Endpoints) == len(seen) && (healthy || len(seen) == 1)
}
