package simulate

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// noteShape names what the form of the input cannot tell, where that could change the shares.
func (r *Result) noteShape(resource *eds.Resource) {
	switch shown := resource.Shows(); {
	case !shown.Has(eds.ShowsPolicy) && len(resource.Assignment.GetEndpoints()) == 0:
		r.note("partial-input", "/clusters lists no hosts for this cluster; that is normal for aggregate and ORIGINAL_DST clusters, which still serve requests")
	case !shown.Has(eds.ShowsPlacement):
		r.note("partial-input", "the host list lacks weights, localities, priorities, metadata and policy, and istioctl's table also omits active health checks; use /config_dump?include_eds for the full assignment")
	case !shown.Has(eds.ShowsPolicy):
		r.ask(diag.NeedsCluster, "partial-input", "/clusters lacks the load balancing policy and, unlike /config_dump?include_eds, locality weights, metadata, drop_overloads and the overprovisioning factor")
	}
}

// refuseUndecoded ends a run without figures, even a forced one: they would rest on a zero that the user never wrote.
func (s *run) refuseUndecoded(p diag.Problem) {
	if s.result.Accepted() {
		s.result.Verdict, s.result.Message = string(diag.Rejected), p.Message
	}
	s.result.Unavailable = 1
	s.result.note("undecoded", "no shares are computed, because %s cannot be decoded: %s", p.Path, p.Message)
}
