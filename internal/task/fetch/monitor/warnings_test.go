package monitor

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

func TestReusedAssignmentIsCheckedWithItsNewCluster(t *testing.T) {
	t.Parallel()
	const unhealthy = `
cluster_name: web
endpoints:
- lb_endpoints:
  - health_status: UNHEALTHY
    endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
`
	s := newSession(t)
	s.w.SelectWarnings = func(r *validate.Report) []*diag.Finding {
		return grouping.Map(r.Findings, func(f diag.Finding) *diag.Finding { return &f })
	}
	warnsOfPanic := func(ev Event) bool { return strings.Contains(ev.Text, "[panic-ignores-health]") }

	s.cds(plainCluster + "common_lb_config: {healthy_panic_threshold: {value: 0}}").eds(unhealthy).cds(plainCluster)
	if slices.ContainsFunc(s.events, warnsOfPanic) {
		t.Error("got a warning while the previous cluster still serves the requests")
	}
	if !slices.ContainsFunc(s.timeOut().events, warnsOfPanic) {
		t.Error("got no warning once the new cluster uses the assignment")
	}
}
