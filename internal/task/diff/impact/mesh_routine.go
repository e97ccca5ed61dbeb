package impact

import (
	"slices"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file removes the differences between two translations that follow from routine edits.

// withoutRoutine drops the doubts that the names and listeners of a new Service or replica take requests from the catch-all routes,
// those about another route to a Service outside the input that is already in use, and the traffic of clusters that get none.
func withoutRoutine(p *istio.Pair, results []*result.Result, outside []string) []*result.Result {
	kept := results[:0]
	for _, r := range results {
		if r.Same() {
			kept = append(kept, r)
			continue
		}
		if isRoutine(r, p, outside) {
			continue
		}

		dropRoutineParts(r, p, outside)
		if !r.Same() {
			kept = append(kept, r)
		}
	}
	return kept
}

// isRoutine reports whether a result with changes is only about a replica's listener or a Service that moves into the input.
func isRoutine(r *result.Result, p *istio.Pair, outside []string) bool {
	first := r.Changes[0]
	isWholeListener := first.Kind == result.KindListenerAdded || first.Kind == result.KindListenerRemoved
	if isWholeListener && p.IsReplicaListener(r.Name) {
		return true
	}
	return first.Field == "clusters" && onlyBecomesTraced(r, outside)
}

func dropRoutineParts(r *result.Result, p *istio.Pair, outside []string) {
	if p.IsIdle(r.Name) && len(r.Traffic) > 0 && !r.IsRejected() {
		r.Traffic = []diff.Traffic{}
		r.Reasons = nil
	}

	r.Reasons = slices.DeleteFunc(r.Reasons, func(reason result.Reason) bool {
		return reason.Kind == result.ReasonUnknownCluster && slices.Contains(outside, reason.Cluster)
	})

	r.Changes = slices.DeleteFunc(r.Changes, func(c diff.Change) bool {
		if c.Effect != diff.NotComputed {
			return false
		}
		if c.Field == "domains" {
			return p.IsNewName(c.Old) || p.ServesAlike(c.Old)
		}
		return c.Kind == result.KindListenerAdded && c.Field == "" && p.IsNewListener(r.Name)
	})
}

// onlyBecomesTraced reports whether the Service of an unchanged route moves into the input, and serves its requests.
func onlyBecomesTraced(r *result.Result, outside []string) bool {
	wasOutside := func(c simulate.ClusterShare) bool { return slices.Contains(outside, c.Name) }
	for _, t := range r.Traffic {
		getsWorse := !result.IsAccepted(&t) || t.Unavailable.Delta > result.Negligible || t.After.Untraced > t.Before.Untraced
		if getsWorse || !slices.ContainsFunc(t.Before.Clusters, wasOutside) {
			return false
		}
	}
	return true
}

// reviewMovedListeners lowers the removal of a listener to a review if another one now serves its Service.
func reviewMovedListeners(report *result.Report, p *istio.Pair) {
	for _, r := range report.Results {
		for i, reason := range r.Reasons {
			if reason.Kind == result.ReasonRemoved && p.MovesToSharedListener(r.Name) {
				reason.Message += ", because its port is now declared as HTTP"
				r.Reasons[i] = reason.ForReview("the clients send only plain HTTP to this port, with the Service's name as the host")
			}
		}
	}
}
