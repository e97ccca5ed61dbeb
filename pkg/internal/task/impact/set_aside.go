package impact

import (
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/simulate"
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
	case obstacle.SameError(was, now): // addRejections takes it back if it is about another value
		c.setAside(diag.Envoy, now)
	default: // addRejections finds out whether it is new
		c.report.Notes.Add(obstacle.Note(now))
	}
	return false
}

// setAsideOwnError reports whether a client rejects both versions of an assignment for the same reason. It then replaces the
// traffic by a review, and changes the options so that the rest of the change can be simulated.
func (c *comparison) setAsideOwnError(r *Result, before, after *simulate.Options) bool {
	isShared := func(t diff.Traffic) bool {
		return t.NewVerdict == string(diag.Rejected) && t.OldVerdict == t.NewVerdict && obstacle.SameError(t.OldCause, t.NewCause)
	}
	i := slices.IndexFunc(r.Traffic, isShared)
	if i < 0 || slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return !accepted(&t) && !isShared(t) }) {
		return false
	}
	t := &r.Traffic[i]
	reason := r.rejectionReasons(t, r.firstComputedChange())[0]
	r.addReason(reason)
	r.Traffic = nil
	before.AssumeAccepted, after.AssumeAccepted = true, true
	return true
}

// simulateFlows follows a flow of each side without the errors that both have. If now is nil, the requests match no route.
func (c *chainComparison) simulateFlows(was, now *route.Flow, client diag.Client) (before, after *simulate.Result, err error) {
	type simulator func(*workspace.Proxy, *route.Flow, diag.Client, *simulate.Options) (*simulate.Result, error)
	old, current := c.proxies.Old, c.proxies.New
	both := func(run simulator) (before, after *simulate.Result, err error) {
		before, oldErr := run(old.routing, was, client, old.options)
		after = &simulate.Result{Name: was.Name, Verdict: string(diag.Accept), Unavailable: 1}
		if now != nil {
			after, err = run(current.routing, now, client, current.options)
		}
		return before, after, errors.Join(oldErr, err)
	}
	before, after, err = both((*workspace.Proxy).Simulate)
	if err == nil && !before.Accepted() && (now == nil || !after.Accepted()) {
		before, after, err = both((*workspace.Proxy).SimulateAsAccepted)
	}
	if err != nil || now == nil || client != diag.Envoy || !after.Accepted() {
		return before, after, err
	}
	if f := current.routing.Obstacle(); c.isNewObstacle(old.routing.Obstacle(), f) {
		after = &simulate.Result{Name: after.Name, Unavailable: 1}
		after.SetVerdict(coverage.Rejection(f, client))
	}
	return before, after, nil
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
