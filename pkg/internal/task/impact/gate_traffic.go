package impact

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// What to check for the reviews that the traffic shows. Each completes the words "check that".
const (
	checkLoads    = "your proxies accept this configuration; edsctl validate gives the details"
	checkCapacity = "the hosts that gain traffic can serve it"
	checkFilter   = "a filter chooses another subset"
)

const checkKeys = checkCapacity + ", and that sessions and caches survive the move of their hash keys"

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
	share    float64           // of the requests that are lost or move
	idle     float64           // for busyShiftOverLimit, the share that moves without load
	failures hostload.Failures // for moreFailures

	// These are set only if the cluster is unknown.
	needsWeights bool         // the harm occurs only with locality weights
	weighted     *trafficHarm // the same harm with them, if it is larger then
}

// judgeTraffic returns the largest shift of the possible locality modes and the reasons of each, those of that shift first.
func (r *Result) judgeTraffic(traffic *diff.Traffic, p Policy) (largest float64, reasons []Reason) {
	var harms []trafficHarm
	for _, t := range traffic.Modes() {
		recovered := max(0, -t.Unavailable.Delta) // requests that found no endpoint before lose nothing
		moved := max(0, r.movedShare(t)-recovered)
		counted := moved
		limitsOnlyLoad := p.MaxLoad != nil && p.MaxShift == nil
		if limitsOnlyLoad && r.hasFactors && !r.movesKeys(t) {
			counted = min(moved, movesOf(t).betweenRegions()-recovered)
		}
		if clientOf(t) == diag.Envoy {
			moved = max(moved, r.subsetShift-recovered)
			counted = max(counted, r.subsetShift-recovered)
		}

		own := r.trafficHarms(t, counted, p.MaxShift)
		if t == traffic.LocalityWeighted {
			harms, own = joinModes(harms, own)
		}

		if moved > largest+negligible {
			harms = append(own, harms...)
		} else {
			harms = append(harms, own...)
		}
		largest = max(largest, moved)
	}

	for _, h := range harms {
		reasons = append(reasons, grouping.Map(r.reasonsFor(h, p.MaxShift), h.withModes)...)
	}
	return largest, reasons
}

func (r *Result) trafficHarms(t *diff.Traffic, moved float64, maxShift *float64) (harms []trafficHarm) {
	switch {
	case newlyRejected(*t):
		return []trafficHarm{{kind: newRejection, traffic: t}}
	case !accepted(t):
		return []trafficHarm{{kind: oldRejection, traffic: t}}
	}

	failures := hostload.CompareFailures(t.Before, t.After)
	if failures.Rise() {
		harms = append(harms, trafficHarm{kind: moreFailures, traffic: t, share: failures.After, failures: failures})
	}

	switch {
	case moved <= max(0, failures.After-failures.Before)+negligible: // requests that only fail are reported once
	case maxShift != nil && moved > *maxShift+negligible:
		return append(harms, trafficHarm{kind: shiftOverLimit, traffic: t, share: moved})
	case maxShift == nil || r.reviewedShift != nil:
		return append(harms, trafficHarm{kind: shiftToReview, traffic: t, share: moved})
	}
	return append(harms, r.busyShift(t, moved, maxShift)...)
}

func (r *Result) firstComputedChange() diff.Change {
	return r.Changes[max(0, slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Effect == diff.Computed }))]
}

func (r *Result) reasonsFor(h trafficHarm, maxShift *float64) []Reason {
	switch h.kind {
	case newRejection, oldRejection:
		return r.rejectionReasons(h.traffic, r.firstComputedChange())
	case moreFailures:
		return []Reason{r.failureReason(h)}
	case busyShiftOverLimit:
		return []Reason{r.busyShiftReason(h, *maxShift)}
	}
	return []Reason{r.shiftReason(h, maxShift)}
}

// clientClause says for which client, or from when on, a statement about some traffic holds.
func (r *Result) clientClause(t *diff.Traffic) string {
	if t.Client != diag.Envoy.String() {
		return " with gRPC"
	}
	return r.whenSettled()
}

func (r *Result) moreFailuresReason(f hostload.Failures, clause string) Reason {
	message := fmt.Sprintf("more requests of %s %s%s: %s", theSubject, f.Fate(), clause, f.Figures())
	return newReason(reasonFailures, r.Name, r.firstComputedChange(), message).withFigure(f.After).causedBy(r.edit)
}

func (r *Result) failureReason(h trafficHarm) Reason {
	if r.failover != nil && clientOf(h.traffic) == diag.Envoy {
		return r.failoverReason(h.traffic)
	}

	failing := r.moreFailuresReason(h.failures, r.clientClause(h.traffic))
	failing.Display.Text = r.unmatched

	if check := r.failureChecks[clientOf(h.traffic)]; check != "" {
		failing.Message += ", unless " + check
		return failing.forReview(check)
	}
	return failing
}

func (r *Result) shiftReason(h trafficHarm, maxShift *float64) Reason {
	moved, client := h.share, r.clientClause(h.traffic)
	message := fmt.Sprintf("%s of the traffic of %s moves%s", phrase.Percent(moved), theSubject, client)
	if r.takenFrom != "" {
		message = fmt.Sprintf("%s takes requests from route %s, and %s of that traffic moves%s",
			theSubject, r.takenFrom, phrase.Percent(moved), client)
	}
	shift := newReason(reasonShift, r.Name, r.firstComputedChange(), message).withFigure(moved).causedBy(r.edit)
	if moved > 1-negligible && r.takeover.Text != "" { // "100%" would read as all traffic, but means the requests that the route takes
		shift.Display = r.takeover
		shift.Display.Text += client
	}

	switch {
	case r.reviewedShift != nil:
		shift.Message = fmt.Sprintf("%s (a shift of %s%s)", r.reviewedShift.cause, phrase.Percent(moved), client)
		shift.advisory = h.kind != shiftOverLimit
		return shift.forReview(r.reviewedShift.check)
	case maxShift == nil:
		if r.destinations != "" {
			shift.Message += ": " + r.destinations
			shift.Display.hasDestinations = true
		}
		if h.traffic.KeysMoved != nil && !r.unhashed {
			return shift.forReview(checkKeys)
		}
		return shift.forReview(checkCapacity)
	}

	shift.Message += "; the limit is " + phrase.ExactPercent(*maxShift)
	if shift.Display.Text != "" {
		shift.Display.Text += "; all of them move, and the limit is " + phrase.ExactPercent(*maxShift)
	}
	return shift
}

// rejectionReasons judges the traffic of a client that does not accept the new version.
func (r *Result) rejectionReasons(t *diff.Traffic, at diff.Change) []Reason {
	if i := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return !c.InOld }); at.InOld && i >= 0 {
		at = r.Changes[i]
	}
	version := newVersion
	if t.OldVerdict == t.NewVerdict {
		version = bothVersions
	}
	cause, place := causeOfRejection(t, at)
	rejected := newReason(reasonRejected, cmp.Or(r.NewFile, r.Name), place, rejection(t.Client, t.NewVerdict, version, cause.Message))
	rejected.Display.Advice = cause.Hint
	if newlyRejected(*t) {
		return []Reason{rejected}
	}
	reasons := []Reason{rejected.forReview(checkLoads)}
	// A team whose proxies do load it has to accept the first reason every time, which must not hide its other changes.
	if t.OldVerdict == t.NewVerdict && at.Effect == diff.Computed {
		message := fmt.Sprintf("the shift of %s is not known, because the old version is not accepted either", theSubject)
		reasons = append(reasons, newReason(reasonShift, r.Name, at, message).forReview(checkCapacity).causedBy(r.edit))
	}
	return reasons
}

// newlyRejected reports whether it is certain that a client rejects the new version, in a way that it did not before.
func newlyRejected(t diff.Traffic) bool {
	return !accepted(&t) && t.NewVerdict != t.OldVerdict && t.NewVerdict != string(diag.Unknown)
}

// What a client rejects.
const (
	newVersion   = "the new version"
	bothVersions = "both versions"
)

func rejection(client, verdict, version, message string) string {
	name := map[string]string{diag.Envoy.String(): "Envoy", diag.GRPC.String(): "gRPC"}[client]
	action := cmp.Or(map[string]string{string(diag.Rejected): "rejects", string(diag.Ignored): "ignores"}[verdict], "may not accept")
	first, _, _ := strings.Cut(phrase.ClientMessage(message), "\n")
	return strings.TrimSuffix(fmt.Sprintf("%s %s %s: %s", name, action, version, first), ": ")
}
