package simulate

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// inputNotes names what the form of the input cannot tell, where that could change the shares.
func inputNotes(r *eds.Resource) []string {
	const remedy = "; use /config_dump?include_eds for the full assignment"
	switch shown := r.Shows(); {
	case !shown.Has(eds.ShowsPolicy) && len(r.Assignment.GetEndpoints()) == 0:
		return []string{"/clusters lists no hosts for this cluster; that is normal for aggregate and ORIGINAL_DST clusters, which still serve requests"}
	case !shown.Has(eds.ShowsPlacement):
		return []string{"the host list lacks weights, localities, priorities, metadata and policy, and istioctl's table also omits active health checks" + remedy}
	case !shown.Has(eds.ShowsPolicy):
		return []string{"/clusters lacks the load balancing policy (--cluster, --lb-policy), locality weights, metadata, drop_overloads and the overprovisioning factor" + remedy}
	}
	return nil
}

// refuseUndecoded ends a run without figures, even a forced one: they would rest on a zero that the user never wrote.
func (s *run) refuseUndecoded(p diag.Problem) {
	if s.result.Accepted() {
		s.result.Verdict, s.result.Message = string(diag.Rejected), p.Message
	}
	s.result.Unavailable = 1
	s.notef("no shares are computed, because %s cannot be decoded: %s", p.Path, p.Message)
}
