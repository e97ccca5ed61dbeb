package impact

import (
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file removes the differences between two translations that follow from routine edits.

// withoutRoutine drops the doubts that the names and listeners of a new Service or replica take requests from the catch-all routes,
// those about another route to a Service outside the input that is already in use, and the traffic of clusters that get none.
func withoutRoutine(p *istio.Pair, results []*Result, outside []string) []*Result {
	kept := results[:0]
	for _, r := range results {
		if r.Same() {
			kept = append(kept, r)
			continue
		}
		if r.isRoutine(p, outside) {
			continue
		}

		r.dropRoutineParts(p, outside)
		if !r.Same() {
			kept = append(kept, r)
		}
	}
	return kept
}

// isRoutine reports whether a result with changes is only about a replica's listener or a Service that moves into the input.
func (r *Result) isRoutine(p *istio.Pair, outside []string) bool {
	first := r.Changes[0]
	isWholeListener := first.Kind == kindListenerAdded || first.Kind == kindListenerRemoved
	if isWholeListener && p.IsReplicaListener(r.Name) {
		return true
	}
	return first.Field == "clusters" && r.onlyBecomesTraced(outside)
}

func (r *Result) dropRoutineParts(p *istio.Pair, outside []string) {
	if p.IsIdle(r.Name) && len(r.Traffic) > 0 && !r.isRejected() {
		r.Traffic = []diff.Traffic{}
		r.reasons = nil
	}

	r.reasons = slices.DeleteFunc(r.reasons, func(reason Reason) bool {
		return reason.Kind == reasonUnknown && slices.Contains(outside, reason.cluster)
	})

	r.Changes = slices.DeleteFunc(r.Changes, func(c diff.Change) bool {
		if c.Effect != diff.NotComputed {
			return false
		}
		if c.Field == "domains" {
			return p.IsNewName(c.Old) || p.ServesAlike(c.Old)
		}
		return c.Kind == kindListenerAdded && c.Field == "" && p.IsNewListener(r.Name)
	})
}

// onlyBecomesTraced reports whether the Service of an unchanged route moves into the input, and serves its requests.
func (r *Result) onlyBecomesTraced(outside []string) bool {
	wasOutside := func(c simulate.ClusterShare) bool { return slices.Contains(outside, c.Name) }
	for _, t := range r.Traffic {
		getsWorse := !accepted(&t) || t.Unavailable.Delta > negligible || t.After.Untraced > t.Before.Untraced
		if getsWorse || !slices.ContainsFunc(t.Before.Clusters, wasOutside) {
			return false
		}
	}
	return true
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

// isSideEffect reports whether a difference between two translated messages only follows from a gateway's first or last
// route, or from a Service's first or last Pod.
func isSideEffect(d *protodiff.Difference, was, now proto.Message) bool {
	if d.Through("include_request_attempt_count") {
		return isBlackHole(was) || isBlackHole(now)
	}
	onOneSide := d.Added || d.Removed
	return onOneSide && d.Through("match_subject_alt_names") && slices.ContainsFunc(d.Elements, isPodIdentity)
}

// isBlackHole recognises the virtual host that istiod gives a gateway without routes.
func isBlackHole(m proto.Message) bool {
	host, _ := m.(*routev3.VirtualHost)
	return strings.HasPrefix(host.GetName(), "blackhole:")
}

// isPodIdentity recognises the name that istiod expects in the certificates of a Service's Pods. A translation gives them no
// service account.
func isPodIdentity(m proto.Message) bool {
	name, _ := m.(*matcherv3.StringMatcher)
	return strings.HasPrefix(name.GetExact(), "spiffe://") && strings.HasSuffix(name.GetExact(), "/sa/")
}
