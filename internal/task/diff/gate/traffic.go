package gate

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
)

const checkKeys = result.CheckCapacity + ", and that sessions and caches survive the move of their hash keys"

// harmKind tells apart the harms that get different reasons or levels.
type harmKind uint8

const (
	newRejection harmKind = iota
	oldRejection          // or an uncertain one
	moreFailures
	shiftToReview
	shiftOverLimit
	busyShiftOverLimit
)

// trafficHarm is what the gate objects to in some traffic, before it is worded.
type trafficHarm struct {
	kind     harmKind
	traffic  *diff.Traffic
	share    float64         // of the requests that are lost or move
	idle     float64         // for busyShiftOverLimit, the share that moves without load
	failures outage.Failures // for moreFailures

	// These are set only if the cluster is unknown.
	needsWeights bool         // the harm occurs only with locality weights
	weighted     *trafficHarm // the same harm with them, if it is larger then
}

// judgeTraffic returns the largest shift of the possible locality modes and the reasons of each, those of that shift first.
func judgeTraffic(r *result.Result, traffic *diff.Traffic, p Policy) (largest float64, reasons []result.Reason) {
	var harms []trafficHarm
	for _, t := range traffic.Modes() {
		shift := r.Shift(t)
		own := trafficHarms(r, t, countedShift(r, t, shift, p), p.MaxShift)
		if t == traffic.LocalityWeighted {
			harms, own = joinModes(harms, own)
		}

		if shift.Share > largest+result.Negligible {
			harms = append(own, harms...)
		} else {
			harms = append(harms, own...)
		}
		if !r.IsIdle {
			largest = max(largest, shift.Share)
		}
	}

	for _, h := range harms {
		reasons = append(reasons, grouping.Map(reasonsFor(r, h, p.MaxShift), h.withModes)...)
	}
	return largest, reasons
}

// countedShift returns the share of a shift, or 0 if it needs neither a limit nor a review.
func countedShift(r *result.Result, t *diff.Traffic, shift result.Shift, p Policy) float64 {
	switch {
	case p.MaxShift != nil:
		return shift.Share
	case p.MaxLoad != nil && r.IsCanaryStep[result.ClientOf(t)]:
		return 0
	case shift.Redirected > newlyLost(t)+result.Negligible:
		return shift.Share
	case p.MaxLoad != nil:
		return 0
	}

	moves := result.MovesOf(t)
	hidesLoad := r.LoadGap != "" && moves.HasHeavyNewcomer()
	if moves.NoHostGains() && !hidesLoad {
		return 0
	}
	return shift.Share
}

// newlyLost is the share of the requests that only move because they fail. They are reported once, as failures.
func newlyLost(t *diff.Traffic) float64 {
	failures := outage.CompareFailures(t.Before, t.After)
	return max(0, failures.After-failures.Before)
}

func trafficHarms(r *result.Result, t *diff.Traffic, moved float64, maxShift *float64) (harms []trafficHarm) {
	switch {
	case result.IsNewlyRejected(*t):
		return []trafficHarm{{kind: newRejection, traffic: t}}
	case !result.IsAccepted(t):
		return []trafficHarm{{kind: oldRejection, traffic: t}}
	case r.IsIdle:
		return nil
	}

	failures := outage.CompareFailures(t.Before, t.After)
	if failures.Rise() {
		harms = append(harms, trafficHarm{kind: moreFailures, traffic: t, share: failures.After, failures: failures})
	}

	switch {
	case moved <= newlyLost(t)+result.Negligible:
	case maxShift != nil && moved > *maxShift+result.Negligible:
		return append(harms, trafficHarm{kind: shiftOverLimit, traffic: t, share: moved})
	case maxShift == nil || r.ReviewedShift != nil:
		return append(harms, trafficHarm{kind: shiftToReview, traffic: t, share: moved})
	}
	return append(harms, busyShift(r, t, moved, maxShift)...)
}

func reasonsFor(r *result.Result, h trafficHarm, maxShift *float64) []result.Reason {
	switch h.kind {
	case newRejection, oldRejection:
		return r.RejectionReasons(h.traffic, r.FirstComputedChange())
	case moreFailures:
		return []result.Reason{failureReason(r, h)}
	case busyShiftOverLimit:
		return []result.Reason{busyShiftReason(r, h, *maxShift)}
	}
	return []result.Reason{shiftReason(r, h, maxShift)}
}

// clientClause says for which client, or from when on, a statement about some traffic holds.
func clientClause(r *result.Result, t *diff.Traffic) string {
	if t.Client != diag.Envoy.String() {
		return " with " + phrase.Client(t.Client)
	}
	return whenSettled(r)
}

func moreFailuresReason(r *result.Result, f outage.Failures, clause string) result.Reason {
	message := fmt.Sprintf("more requests of %s %s%s: %s", result.TheSubject, f.Fate(), clause, f.Figures())
	return result.NewReason(result.ReasonFailures, r.Name, r.FirstComputedChange(), message).WithFigure(f.After).CausedBy(r.Edit)
}

func failureReason(r *result.Result, h trafficHarm) result.Reason {
	if r.Failover != nil && result.ClientOf(h.traffic) == diag.Envoy {
		return failoverReason(r, h.traffic)
	}

	failing := moreFailuresReason(r, h.failures, clientClause(r, h.traffic))
	failing.Display.Text = r.Unmatched

	if check := r.FailureChecks[result.ClientOf(h.traffic)]; check != "" {
		failing.Message += ", unless " + check
		return failing.ForReview(check)
	}
	return failing
}

func shiftReason(r *result.Result, h trafficHarm, maxShift *float64) result.Reason {
	moved, client := h.share, clientClause(r, h.traffic)
	message := fmt.Sprintf("%s of the traffic of %s moves%s", phrase.Percent(moved), result.TheSubject, client)
	if r.TakenFrom != "" {
		message = fmt.Sprintf("%s takes requests from route %s, and %s of that traffic moves%s",
			result.TheSubject, r.TakenFrom, phrase.Percent(moved), client)
	}
	shift := result.NewReason(result.ReasonShift, r.Name, r.FirstComputedChange(), message).WithFigure(moved).CausedBy(r.Edit)
	if moved > 1-result.Negligible && r.Takeover.Text != "" { // "100%" would read as all traffic, but means the requests that the route takes
		shift.Display = r.Takeover
		shift.Display.Text += client
	}

	switch {
	case r.ReviewedShift != nil:
		shift.Message = fmt.Sprintf("%s (a shift of %s%s)", r.ReviewedShift.Cause, phrase.Percent(moved), client)
		return shift.ForReview(r.ReviewedShift.Check)
	case maxShift == nil:
		if r.Destinations != "" {
			shift.Message += ": " + r.Destinations
			shift.Display.HasDestinations = true
		}
		if r.MovesKeys(h.traffic) {
			return shift.ForReview(checkKeys)
		}
		return shift.ForReview(result.CheckCapacity)
	}

	shift.Message += ", but the limit is " + phrase.ExactPercent(*maxShift)
	if shift.Display.Text != "" {
		shift.Display.Text += ", so all of them move, but the limit is " + phrase.ExactPercent(*maxShift)
	}
	return shift
}

// failoverReason has the kind of the failure that it stands for, so that both have the same approval.
func failoverReason(r *result.Result, t *diff.Traffic) result.Reason {
	review := func(message, check string) result.Reason {
		return result.NewReason(result.ReasonFailures, r.Name, r.FirstComputedChange(), message).CausedBy(r.Edit).ForReview(check)
	}
	aggregates := phrase.List(r.Failover.Aggregates, phrase.Few)
	successors := phrase.List(r.Failover.Successors, phrase.Few)

	switch {
	case successors != "":
		message := fmt.Sprintf("requests of %s fail over from %s to %s", aggregates, result.TheSubject, successors)
		return review(message, result.CheckCapacity).WithCheckShown()
	case t.After.Dropped > t.Before.Dropped+result.Negligible:
		message := fmt.Sprintf("the drops of %s have no effect, because all requests come through %s", result.TheSubject, aggregates)
		return review(message, "the hosts can serve all requests")
	}
	message := fmt.Sprintf("requests of %s are still served, but may fail if they need the member %s", aggregates, result.TheSubject)
	return review(message, "the other members stay healthy")
}

// whenSettled completes a sentence about the settled traffic.
func whenSettled(r *result.Result) string {
	switch {
	case r.Settled != nil:
		return " once the removed hosts stop"
	case slices.ContainsFunc(r.Findings, func(f diag.Finding) bool { return f.Rule == lint.DropAloneRule }):
		return " once Envoy applies the change"
	}
	return ""
}
