package simulate

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/traffic/lb/grpc"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const unknownPolicy = "it uses a third-party load balancing policy, which is not modelled"

// judge asks for the client's verdict and writes it into the result.
func (s *run) judge() {
	s.result.Verdict = diag.Accept
	if s.resource.Kind() == eds.KindWarming {
		return
	}
	if s.client == diag.Envoy && s.kind != kindNoEndpoints && policyUnknown(s.resource, s.version()) {
		s.result.Verdict, s.result.Message = diag.NotApplicable, unknownPolicy
		return
	}
	if s.kind == kindNoEndpoints {
		s.result.Verdict = diag.NotApplicable
		s.result.Message = "a cluster of type " + s.result.Cluster.Type + " does not use an endpoint assignment"
		return
	}
	if d, judged := s.o.decide(s.resource, s.client); judged {
		s.result.setVerdict(d)
		s.result.AddNotes(d.Sibling.Notes()...)
		s.ignoredWeights = d.IgnoredWeights
	} else {
		s.checkConstraints()
	}
}

// decide returns a client's verdict on a resource, or false if the options cannot judge it. All verdicts of a simulation
// come from here.
func (o *Options) decide(r *eds.Resource, client diag.Client) (d coverage.Decision, judged bool) {
	switch {
	case o.AssumeAccepted:
		d.Kind = diag.Accept
	case o.Judge != nil:
		d = o.Judge(r, client)[client]
	default:
		return d, false
	}
	return d, true
}

func (r *Result) setVerdict(d coverage.Decision) {
	r.Verdict, r.Message, r.Cause = d.Kind, d.Message, d.Cause
}

func (r *Result) decision() coverage.Decision {
	return coverage.Decision{Verdict: diag.Verdict{Kind: r.Verdict, Message: r.Message}, Cause: r.Cause}
}

// checkConstraints is the fallback for options that cannot judge: Envoy rejects endpoints that violate the API's constraints.
func (s *run) checkConstraints() {
	if s.client != diag.Envoy || s.modelled != nil { // a subset is simulated alone only if all hosts meet them
		return
	}
	for _, group := range s.assignment().GetEndpoints() {
		if err := group.Validate(); err != nil {
			s.result.Verdict, s.result.Message = diag.Rejected, err.Error()
			return
		}
	}
}

// composedDrops are the effective rates of the drop categories as the API documents them: 60 % then 50 % of what is
// left drop 0.6 and 0.2, and 0.2 pass. No category takes more than everything.
func composedDrops(cla *endpointv3.ClusterLoadAssignment) (drops []Drop, pass float64) {
	pass = 1
	drops = []Drop{}
	for _, d := range cla.GetPolicy().GetDropOverloads() {
		p := d.GetDropPercentage()
		rate := float64(grpc.PerMillion(p.GetNumerator(), denominator(p.GetDenominator().Number()))) / 1e6
		drops = append(drops, Drop{Category: d.GetCategory(), Configured: rate, Share: pass * rate})
		pass *= 1 - rate
	}
	return drops, pass
}
