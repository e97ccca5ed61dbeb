package impact

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
)

// SharedError is an error that both versions have. The change is judged as if neither had it.
type SharedError struct {
	Rule    string `json:"rule"`
	Message string `json:"message"`
	File    string `json:"file"`
	Line    int    `json:"line,omitempty"`
	Advice  string `json:"-"`
}

func (c *comparison) setAside(client diag.Client, f *diag.Finding) {
	shared := SharedError{f.Rule, rejection(client.String(), string(diag.Rejected), bothVersions, f.Message), f.File, f.Span.Start.Line, obstacle.Advice(f)}
	if !slices.ContainsFunc(c.report.setAside, func(other SharedError) bool { return other.File == f.File }) {
		c.report.Notes.Add(obstacle.Note(f))
	}
	if !slices.Contains(c.report.setAside, shared) {
		c.report.setAside = append(c.report.setAside, shared)
	}
}

// newFindings returns the findings of the new side that the old side does not have. They are compared like those of a
// baseline: by rule and path, and by the value that they are about unless a side is a server, which has no text.
func (c *comparison) newFindings(before, now []diag.Finding) []diag.Finding {
	if c.hasServedSide() {
		withoutText := func(string) []byte { return nil }
		return baseline.Introduced(before, now, withoutText, withoutText)
	}
	return baseline.Introduced(before, now, c.was.Text, c.now.Text)
}

// isNewObstacle reports whether only the new version has an obstacle. Otherwise it names the one that is set aside, if any.
func (c *comparison) isNewObstacle(was, now *diag.Finding) bool {
	switch {
	case now == nil || !slices.Contains(c.clients(), diag.Envoy):
	case was == nil:
		return true
	case obstacle.SameRuleAndField(was, now): // addRejections takes it back if it is about another value
		c.setAside(diag.Envoy, now)
	default: // addRejections finds out whether it is new
		c.report.Notes.Add(obstacle.Note(now))
	}
	return false
}

// reviewSharedError reports whether a client rejects both versions of an assignment for the same reason, which needs review.
func (r *Result) reviewSharedError() bool {
	isShared := func(t diff.Traffic) bool {
		return t.NewVerdict == string(diag.Rejected) && t.OldVerdict == t.NewVerdict && obstacle.SameRuleAndField(t.OldCause, t.NewCause)
	}
	i := slices.IndexFunc(r.Traffic, isShared)
	if i < 0 || slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return !accepted(&t) && !isShared(t) }) {
		return false
	}
	t := &r.Traffic[i]
	reason := r.rejectionReasons(t, r.firstComputedChange())[0]
	r.addReason(reason)
	return true
}

// SetAsideSummary names the first of the errors that both versions have, and counts the rest. It is empty if there are none.
func (v *Verdict) SetAsideSummary() string {
	if len(v.SetAside) == 0 {
		return ""
	}
	first := v.SetAside[0]
	place := fmt.Sprintf("%s:%d", first.File, max(first.Line, 1))
	if n := len(v.SetAside) - 1; n > 0 {
		place += fmt.Sprintf(", and %d more", n)
	}
	return fmt.Sprintf("set aside: %s (%s); %s", first.Message, place, first.Advice)
}
