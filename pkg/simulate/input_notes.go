package simulate

import (
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/model/custombuild"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// noteShape names the state of a running proxy and what the form of the input does not show, where that could change the shares.
func (s *run) noteShape(resource *eds.Resource) {
	const partial = "partial-input"
	r, shown, state := s.result, resource.Shows(), resource.ProxyState()
	for _, p := range state {
		r.note(p.Rule, "%s", strings.TrimSuffix(p.Message+"; "+p.Hint, "; "))
	}
	if name := custombuild.Policy(s.cluster(), s.version()); name != "" && s.client == diag.Envoy && !policyUnknown(resource, s.version()) {
		r.note("third-party-policy", "the policy %s is not modelled, so the shares are those of the next policy in the list", name)
	}
	if resource.Reported() && s.client == diag.Envoy && len(resource.Assignment.GetPolicy().GetDropOverloads()) > 0 {
		r.note(admindump.DropRateShown, admindump.DropRateUnconfirmed)
	}

	switch {
	case shown.Has(eds.ShowsPolicy):
		return
	case len(resource.Assignment.GetEndpoints()) == 0:
		if resource.Cluster == nil && len(state) == 0 {
			r.note(partial, "/clusters lists no hosts for this cluster; that is normal for aggregate and ORIGINAL_DST clusters, which still serve requests")
		}
		return
	case !shown.Has(eds.ShowsPlacement):
		r.note(partial, "the host list lacks weights, localities, priorities, metadata and policy, and istioctl's table also omits active health checks; use /config_dump?include_eds for the full assignment")
	case resource.Cluster == nil:
		r.ask(diag.NeedsCluster, partial, "/clusters lacks the load balancing policy and, unlike /config_dump?include_eds, locality weights, metadata, drop_overloads and the overprovisioning factor")
	default:
		r.note(partial, "/clusters lacks locality weights, metadata, drop_overloads and the overprovisioning factor; use /config_dump?include_eds for the full assignment")
	}

	if s.ignoresLocalityWeights() && len(resource.Assignment.GetEndpoints()) > 1 {
		r.note("locality-weights-unknown", "the cluster balances by locality weights, which the input does not show; these shares ignore them, and the real ones may differ widely")
	}
	lacksThreshold := resource.Cluster == nil && s.o.PanicThreshold == nil
	if s.client == diag.Envoy && lacksThreshold && hasUnhealthy(s.assignment()) {
		r.ask(diag.NeedsCluster, "panic-threshold-assumed", "the input does not show the panic threshold, which decides whether unhealthy hosts get traffic; the default of 50%% is assumed")
	}
}

// ignoresLocalityWeights reports whether the cluster uses locality weights that the input does not show. Taking them as absent
// would leave every locality without traffic.
func (s *run) ignoresLocalityWeights() bool {
	config := policy.ForEnvoy(s.cluster(), s.version())
	return s.client == diag.Envoy && !s.resource.Shows().Has(eds.ShowsPolicy) && config.FollowsLocalityWeights()
}

// policyUnknown reports whether a cluster has a third-party policy and none that the stock Envoy knows.
func policyUnknown(r *eds.Resource, version int) bool {
	return custombuild.Policy(clusterOf(r), version) != "" && policy.ForEnvoy(clusterOf(r), version).Name == ""
}

// refuseUndecoded ends a run without figures, even a forced one: they would rest on a zero that the user never wrote.
func (s *run) refuseUndecoded(p diag.Problem) {
	if s.result.Accepted() {
		s.result.Verdict, s.result.Message = diag.Rejected, p.Message
	}
	s.result.Unavailable = 1
	s.result.note("undecoded", "no shares are computed, because %s cannot be decoded: %s", p.Path, p.Message)
}
