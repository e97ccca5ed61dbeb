package scenario

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// withExemptions returns the subjects with those marked to which MaxFailed does not apply, because their failures are no outage.
// An aggregate cluster among the subjects is judged in place of its members.
func (p *Plan) withExemptions(subjects []Subject) []Subject {
	simulated := grouping.Set(subjects, Subject.cluster)
	isSimulated := func(cluster string) bool { return simulated[cluster] }

	subjects = slices.Clone(subjects)
	for i, s := range subjects {
		if s.cluster() == "" {
			continue
		}
		d, _ := s.Options.Clusters.(*deployment.Deployment)
		c := outage.Cluster{Proxy: d, Hosts: s.Resource, Fault: outage.FaultOf(s.Resource), Clients: []diag.Client{s.Client}, IsJudged: isSimulated}

		// The result of an aggregate cluster may be for requests without metadata, and then does not show an empty subset.
		isAsWritten := p.Failures == "" && !HasWhatIfs(s.Options)
		hasDrops := len(s.Resource.Assignment.GetPolicy().GetDropOverloads()) > 0 // which an aggregate does not apply
		if isAsWritten && !hasDrops && s.Arrivals.HaveRoutes && outage.MayHaveHostInService(s.Resource.Assignment) {
			c.Fault, c.IsJudged = outage.Refusing, nil
		}
		subjects[i].isExempt = !outage.Simulate.Counts(outage.Of(c))
	}
	return subjects
}

// cluster returns the name of the subject's cluster. It is empty for a route, and if the cluster is unknown.
func (s Subject) cluster() string {
	if len(s.Arrivals.List) == 0 || s.Resource.Cluster == nil {
		return ""
	}
	return s.Resource.ClusterName()
}

// noteExemptions says where MaxFailed would have been exceeded.
func (o *Outcome) noteExemptions() {
	for i, r := range o.Results {
		if !o.contexts[i].isExempt || !hasShares(r) {
			continue
		}
		if excess, _ := excessFailures(r, o.contexts[i].FailUndetected, o.plan.MaxFailed); len(excess) > 0 {
			r.AddNotes(diag.Notef("max-failed", "--max-failed skips this cluster, because no route gives it requests of its own"))
		}
	}
}

// checkTraced returns an error if MaxFailed has seen none of the requests of some route.
func (o *Outcome) checkTraced(subjects []Subject) error {
	for i, r := range o.Results {
		if o.plan.MaxFailed != nil && hidesOutcome(subjects[i], r) {
			const format = "--max-failed: no request of %s can be traced to an endpoint; run without --max-failed to see why, " +
				"or choose other traffic with --listener, --route or --name"
			return fmt.Errorf(format, r.Name)
		}
	}
	return nil
}

// hidesOutcome reports whether all requests of a route are untraced. A cluster that finds its own hosts has nothing to check, and
// in a translated mesh, what is not in the input never fails a check.
func hidesOutcome(s Subject, r *simulate.Result) bool {
	isCluster := len(s.Arrivals.List) > 0
	if isCluster || r.Verdict == diag.NotApplicable || s.Options.MayBeElsewhere != nil {
		return false
	}

	hidden := r.Untraced
	for _, c := range r.Clusters {
		if s.Options.Clusters == nil {
			break
		}
		if own := s.Options.Clusters.Assignment(c.Name); own != nil && simulate.WithoutEndpoints(own) {
			hidden -= c.Untraced
		}
	}
	return hidden > 1-tolerance
}
