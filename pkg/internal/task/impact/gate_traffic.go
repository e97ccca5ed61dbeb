package impact

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// What to check for the reviews that the traffic shows.
const (
	checkLoads    = "your proxies accept this configuration; edsctl validate gives the details"
	checkCapacity = "the hosts that gain traffic can serve it"
	checkKeys     = checkCapacity + ", and that sessions and caches survive the move of their hash keys"
)

// judgeTraffic returns the largest shift of the possible locality modes and the reasons of each, those of that shift first.
func (r *Result) judgeTraffic(traffic *diff.Traffic, p Policy) (largest float64, reasons []Reason) {
	for _, t := range traffic.Modes() {
		recovered := max(0, -t.Unavailable.Delta) // requests that found no endpoint before lose nothing
		moved := max(0, r.movedShare(t)-recovered)
		counted := moved
		limitsOnlyLoad := p.MaxLoad != nil && p.MaxShift == nil
		if limitsOnlyLoad && r.hasFactors && !r.movesKeys(t) {
			counted = min(moved, movesOf(t).betweenRegions()-recovered)
		}

		own := r.trafficReasons(t, counted, p.MaxShift)
		own = r.withBusyShift(own, t, counted, p.MaxShift)
		if t == traffic.LocalityWeighted {
			reasons, own = joinModes(reasons, own)
		}

		if moved > largest+negligible {
			reasons = append(own, reasons...)
		} else {
			reasons = append(reasons, own...)
		}
		largest = max(largest, moved)
	}
	return largest, reasons
}

func (r *Result) firstComputedChange() diff.Change {
	return r.Changes[max(0, slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Effect == diff.Computed }))]
}

func (r *Result) trafficReasons(t *diff.Traffic, moved float64, maxShift *float64) (reasons []Reason) {
	at := r.firstComputedChange()
	if !accepted(t) {
		return r.rejectionReasons(t, at)
	}

	client := r.whenSettled()
	check := r.failureChecks[clientOf(t)]
	if t.Client != diag.Envoy.String() {
		client = " with gRPC"
	}

	failures := hostload.CompareFailures(t.Before, t.After)
	if failures.Rise() {
		outcome, before := "fail", failures.Before
		if hostload.OnlyDrains(t.After) {
			outcome, before = "go to draining endpoints", hostload.DrainingShare(t.Before)
		}
		message := fmt.Sprintf("more requests of %s %s%s: %s -> %s",
			theSubject, outcome, client, phrase.Percent(before), phrase.Percent(failures.After))
		failing := newReason(reasonFailures, r.Name, at, message).causedBy(r.edit)
		failing.share = failures.After
		failing.Display.Text = r.unmatched
		if check != "" {
			failing.Message += ", unless " + check
			failing = failing.forReview(check)
		}
		reasons = append(reasons, failing)
	}
	if moved <= max(0, failures.After-failures.Before)+negligible { // requests that only fail are reported once
		return reasons
	}

	message := fmt.Sprintf("%s of the traffic of %s moves%s", phrase.Percent(moved), theSubject, client)
	if r.takenFrom != "" {
		message = fmt.Sprintf("%s takes requests from route %s, and %s of that traffic moves%s",
			theSubject, r.takenFrom, phrase.Percent(moved), client)
	}
	shift := newReason(reasonShift, r.Name, at, message).causedBy(r.edit)
	shift.share = moved
	tooLarge := maxShift != nil && moved > *maxShift+negligible
	if moved > 1-negligible && r.takeover.Text != "" { // "100%" would read as all traffic, but means the requests that the route takes
		shift.Display = r.takeover
		shift.Display.Text += client
	}

	switch {
	case r.reviewedShift != nil:
		shift.Message = fmt.Sprintf("%s (a shift of %s%s)", r.reviewedShift.cause, phrase.Percent(moved), client)
		shift.advisory = !tooLarge
		return append(reasons, shift.forReview(r.reviewedShift.check))
	case maxShift == nil:
		if r.destinations != "" {
			shift.Message += ": " + r.destinations
			shift.Display.hasDestinations = true
		}
		if t.KeysMoved != nil && !r.unhashed {
			return append(reasons, shift.forReview(checkKeys))
		}
		return append(reasons, shift.forReview(checkCapacity))
	case tooLarge:
		shift.Message += "; the limit is " + phrase.ExactPercent(*maxShift)
		if shift.Display.Text != "" {
			shift.Display.Text += "; all of them move, and the limit is " + phrase.ExactPercent(*maxShift)
		}
		return append(reasons, shift)
	}
	return reasons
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
