package scenario

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// withSpares returns the subjects with those marked to which MaxFailed does not apply: a cluster whose routes all have a weight
// of 0, a member of aggregate clusters that are judged in its place, and a cluster whose hosts validate takes for placeholders.
func withSpares(subjects []Subject) []Subject {
	isSimulated := grouping.Set(subjects, Subject.cluster)
	isLeftOut := func(aggregate *eds.Cluster) bool { return !isSimulated[aggregate.Message.GetName()] }

	subjects = slices.Clone(subjects)
	for i, s := range subjects {
		d, _ := s.Options.Clusters.(*deployment.Deployment)
		if name := s.cluster(); name != "" {
			hasOnlyAggregates := d.IsOnlyMember(name) && !d.MayCall(name) && !d.HasUnknownRoutes()
			isCovered := hasOnlyAggregates && !slices.ContainsFunc(d.AggregatesOver(name), isLeftOut)
			subjects[i].isSpare = isCovered || d.IsIdle(s.Resource, []diag.Client{s.Client}) || hasPlaceholders(d, s.Resource)
		}
	}
	return subjects
}

func hasPlaceholders(d *deployment.Deployment, r *eds.Resource) bool {
	noStandIn := func(*deployment.Deployment, *eds.Cluster) bool { return false }
	return failover.ReachesNoHost(r) && route.DemandFor(d, r, noStandIn).AllowsPlaceholders(r)
}

// cluster returns the name of the subject's cluster. It is empty for a route, and if the cluster is unknown.
func (s Subject) cluster() string {
	if len(s.Arrivals.List) == 0 || s.Resource.Cluster == nil {
		return ""
	}
	return s.Resource.ClusterName()
}

// noteSpares says where MaxFailed would have been exceeded.
func (o *Outcome) noteSpares() {
	for i, r := range o.Results {
		if !o.contexts[i].isSpare || !hasShares(r) {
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
