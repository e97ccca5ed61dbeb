package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Rejection says that a client refuses the new version of a resource or a file.
type Rejection struct {
	Text string
	At   diff.Change // gives the place; zero if none is known
}

// Rejections returns the rejections that a result shows, for a comparison without a gate.
func Rejections(r *diff.Result) (found []Rejection) {
	for _, c := range r.Changes {
		if c.Kind == KindFile && c.Field == ReasonRejected {
			found = append(found, Rejection{c.Text, c})
		}
	}

	var first diff.Change
	if len(r.Changes) > 0 {
		first = r.Changes[0]
	}
	for _, t := range r.Traffic {
		if IsNewlyRejected(t) {
			cause, place := causeOfRejection(&t, first)
			found = append(found, Rejection{RejectionText(t.Client, t.NewVerdict, TheNewVersion, cause.Message), place})
		}
	}
	return found
}

// causeOfRejection returns the error in the new version, and its place. edit stands in for a place that is not known.
func causeOfRejection(t *diff.Traffic, edit diff.Change) (*diag.Finding, diff.Change) {
	cause := cmp.Or(t.NewCause, &diag.Finding{Message: t.NewMessage})
	if !cause.Span.IsKnown() {
		return cause, edit
	}
	return cause, diff.Change{File: cause.File, Line: cause.Span.Start.Line}
}

// RejectionReasons judges the traffic of a client that does not accept the new version.
func (r *Result) RejectionReasons(t *diff.Traffic, at diff.Change) []Reason {
	if i := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return !c.InOld }); at.InOld && i >= 0 {
		at = r.Changes[i]
	}
	version := TheNewVersion
	if t.OldVerdict == t.NewVerdict && !IsNewlyRejected(*t) {
		version = BothVersions
	}
	cause, place := causeOfRejection(t, at)
	rejected := NewReason(ReasonRejected, cmp.Or(r.NewFile, r.Name), place, RejectionText(t.Client, t.NewVerdict, version, cause.Message))
	rejected.Display.Advice = cause.Hint
	if IsNewlyRejected(*t) {
		return []Reason{rejected}
	}
	reasons := []Reason{rejected.ForReview(CheckProxiesAccept)}
	// A team whose proxies do load it has to accept the first reason every time, which must not hide its other changes.
	if t.OldVerdict == t.NewVerdict && at.Effect == diff.Computed {
		message := fmt.Sprintf("the shift of %s is not known, because the old version is not accepted either", TheSubject)
		reasons = append(reasons, NewReason(ReasonShift, r.Name, at, message).ForReview(CheckCapacity).CausedBy(r.Edit))
	}
	return reasons
}

// The versions that a client rejects, for RejectionText.
const (
	TheNewVersion = "the new version"
	BothVersions  = "both versions"
)

// RejectionText words a client's verdict on TheNewVersion or BothVersions, with the first line of its message.
func RejectionText(client string, verdict diag.VerdictKind, version, message string) string {
	name := map[string]string{diag.Envoy.String(): "Envoy", diag.GRPC.String(): "gRPC"}[client]
	action := cmp.Or(map[diag.VerdictKind]string{diag.Rejected: "rejects", diag.Ignored: "ignores"}[verdict], "may not accept")
	first, _, _ := strings.Cut(phrase.ClientMessage(message), "\n")
	return strings.TrimSuffix(fmt.Sprintf("%s %s %s: %s", name, action, version, first), ": ")
}
