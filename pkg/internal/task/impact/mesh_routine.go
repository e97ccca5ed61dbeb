package impact

import (
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file removes the differences between two translations that follow from routine edits.

// withoutRoutine drops the doubts that the names and listeners of a new Service or replica take requests from the catch-all routes,
// those about another route to a Service outside the input that is already in use, and the traffic of clusters that get none.
func withoutRoutine(p *istio.Pair, results []*Result, outside []string) []*Result {
	return slices.DeleteFunc(results, func(r *Result) bool {
		if r.Same() {
			return false
		}
		if kind := r.Changes[0].Kind; (kind == kindListenerAdded || kind == kindListenerRemoved) && p.IsReplicaListener(r.Name) {
			return true
		}
		if r.Changes[0].Field == "clusters" && r.onlyBecomesTraced(outside) {
			return true
		}
		if p.IsIdle(r.Name) && len(r.Traffic) > 0 && !slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return !accepted(&t) }) {
			r.Traffic = []diff.Traffic{}
			r.reasons = nil
		}
		r.reasons = slices.DeleteFunc(r.reasons, func(reason Reason) bool {
			return reason.Kind == reasonUnknown && slices.Contains(outside, reason.cluster)
		})
		r.Changes = slices.DeleteFunc(r.Changes, func(c diff.Change) bool {
			keepsRoutes := c.Field == "domains" && (p.IsNewName(c.Old) || p.ServesAlike(c.Old))
			return c.Effect == diff.NotComputed &&
				(keepsRoutes || c.Kind == kindListenerAdded && c.Field == "" && p.IsNewListener(r.Name))
		})
		return r.Same()
	})
}

// onlyBecomesTraced reports whether the Service of an unchanged route moves into the input, and serves its requests.
func (r *Result) onlyBecomesTraced(outside []string) bool {
	return !slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool {
		wasOutside := func(c simulate.ClusterShare) bool { return slices.Contains(outside, c.Name) }
		return !accepted(&t) || t.Unavailable.Delta > negligible || t.After.Untraced > t.Before.Untraced ||
			!slices.ContainsFunc(t.Before.Clusters, wasOutside)
	})
}

// reviewMovedListeners lowers the removal of a listener to a review if another one now serves its Service.
func (report *Report) reviewMovedListeners(p *istio.Pair) {
	for _, r := range report.Results {
		for i, reason := range r.reasons {
			if reason.Kind == reasonRemoved && p.MovesToSharedListener(r.Name) {
				reason.Message += ", because its port is now declared as HTTP"
				r.reasons[i] = reason.forReview("the clients send only plain HTTP to this port, with the Service's name as the host")
			}
		}
	}
}

// podIdentity matches the name that istiod expects in the certificates of a Service's Pods. A translation gives them no account.
var podIdentity = regexp.MustCompile(`^\{exact: "spiffe://[^"]*/sa/"\}$`)

// dropSideEffects drops the settings that only follow from a gateway's first or last route, or a Service's first or last Pod.
func (report *Report) dropSideEffects() {
	hasNoRoutes := map[string]bool{} // the virtual hosts that have none on one side
	for _, r := range report.Other {
		for _, c := range r.Changes {
			if c.Field == "name" && strings.Contains(c.Old+c.New, "blackhole:") {
				hasNoRoutes[r.Name] = true
			}
		}
	}
	report.Results = slices.DeleteFunc(report.Results, func(r *Result) bool {
		if r.Same() {
			return false
		}
		r.Changes = slices.DeleteFunc(r.Changes, func(c diff.Change) bool {
			if strings.Contains(c.OldPath+c.NewPath, ".match_subject_alt_names[") {
				return podIdentity.MatchString(c.Old + c.New) // and the other side is unset
			}
			return hasNoRoutes[r.Name] && c.Field == "include_request_attempt_count"
		})
		return r.Same()
	})
}
