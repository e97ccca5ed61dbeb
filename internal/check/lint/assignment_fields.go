package lint

import (
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
)

var assignmentRules = []string{
	"eds-no-endpoints", "named-endpoints-ignored", "overprovisioning-below-100", "stale-after-removes", "stale-after-sub-millisecond",
	"weighted-priority-health",
}

func explainsEmptiness(p diag.Problem) bool { return p.Rule == admindump.AssignmentNotHeld }

// assignmentChecks reports fields of the assignment itself and of its policy.
func assignmentChecks(c *Context, report func(diag.Problem)) {
	a := c.Resource.Assignment
	root := diag.Path{}
	if c.ClusterType() == policy.TypeEDS && c.EndpointsUsed() && isEmpty(c) && !slices.ContainsFunc(c.Resource.Problems, explainsEmptiness) {
		p := problemf("eds-no-endpoints", root.Field("endpoints"), "the assignment has no endpoints: Envoy removes all existing ones")
		if c.Resource.IsLoadedByPath() && !c.onlyGRPC() && !isBlackHole(c.ClusterName()) {
			p.Envoy.Effect, p.FailsRequests = new(diag.Drop), c.showsHosts(c.Resource)
			p.Hint = `if a program fills the file at run time, write only "resources: []" in it`
		}
		report(p)
	}
	if n := len(a.GetNamedEndpoints()); n > 0 {
		report(diag.Problem{
			Rule: "named-endpoints-ignored", Path: root.Field("named_endpoints"), Message: fmt.Sprintf("named_endpoints (%d) are not used by any client: list them in lb_endpoints", n),
		})
	}
	if !coverage.OnlyGRPC(c.Clients) { // grpc-field-ignored says all that there is to say
		envoyPolicyChecks(c, report)
	}
}

// envoyPolicyChecks reports the effects of the fields of the policy that only Envoy reads.
func envoyPolicyChecks(c *Context, report func(diag.Problem)) {
	a, root := c.Resource.Assignment, diag.Path{}
	policy := a.GetPolicy()
	if f := policy.GetOverprovisioningFactor(); f.GetValue() > 0 && f.GetValue() < 100 && !oldapi.StopsGradualFailover(c.Resource) {
		var envoy diag.Override
		if !slices.ContainsFunc(a.GetEndpoints(), dependsOnOverprovisioning) {
			envoy.Effect = new(diag.None)
		}
		hint := ""
		if isRatio := f.GetValue() < 10; isRatio {
			hint = fmt.Sprintf("write %d: the factor is a whole percentage", 100*f.GetValue())
		}
		report(diag.Problem{
			Rule: "overprovisioning-below-100", Path: root.Field("policy.overprovisioning_factor"), Envoy: envoy, Hint: hint,
			Message: fmt.Sprintf("with an overprovisioning_factor of %d a fully healthy priority counts as %d%% available, and any lower priority gets the rest", f.GetValue(), f.GetValue()),
		})
	}
	if policy.GetWeightedPriorityHealth() {
		report(diag.Problem{
			Rule: "weighted-priority-health", Path: root.Field("policy.weighted_priority_health"),
			Message: "weighted_priority_health affects only priority loads, not locality weights or panic mode",
		})
	}
	staleAfterChecks(c, report)
}

// isEmpty tells whether an assignment has no endpoint and gets none by LEDS.
func isEmpty(c *Context) bool {
	for _, g := range c.Resource.Assignment.GetEndpoints() {
		if len(g.GetLbEndpoints()) > 0 || g.GetLedsClusterLocalityConfig() != nil {
			return false
		}
	}
	return true
}

// staleAfterChecks reports an endpoint_stale_after that Envoy takes (eds.cc, onAssignmentTimeout).
func staleAfterChecks(c *Context, report func(diag.Problem)) {
	d := c.Resource.Assignment.GetPolicy().GetEndpointStaleAfter()
	if d == nil || isZero(d) || DurationError(d) != "" {
		return
	}
	p := diag.Problem{Path: diag.Path{}.Field("policy.endpoint_stale_after")}
	if d.GetSeconds() == 0 && d.GetNanos() < 1e6 {
		p.Rule, p.Message = "stale-after-sub-millisecond", fmt.Sprintf("endpoint_stale_after is %s: less than a millisecond means never", d.AsDuration())
	} else {
		p.Rule = "stale-after-removes"
		p.Message = fmt.Sprintf("if no new assignment arrives within %s, Envoy removes all endpoints", d.AsDuration())
	}
	if c.ClusterType() != TypeEDS || c.InLoadAssignment() {
		p.Message = "endpoint_stale_after has no effect, because these endpoints do not come from EDS"
		p.Hint = "remove it"
		p.Envoy = diag.Override{Effect: new(diag.Ignore)}
	}
	report(p)
}

// dependsOnOverprovisioning reports whether a locality can receive spilled traffic or cause some.
func dependsOnOverprovisioning(g *endpointv3.LocalityLbEndpoints) bool {
	return g.GetPriority() > 0 || slices.ContainsFunc(g.GetLbEndpoints(), func(e *endpointv3.LbEndpoint) bool {
		return e.GetHealthStatus() > corev3.HealthStatus_HEALTHY
	})
}
