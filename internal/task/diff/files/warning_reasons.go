package files

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// AddWarnings gives each result one reason for each rule that it newly breaks.
func AddWarnings(report *result.Report, in side.Side, warnings []result.Warning) {
	for i := range warnings {
		warnings[i].Result = resultFor(report, &warnings[i])
	}
	report.Warnings = append(report.Warnings, warnings...)

	for _, group := range grouping.By(warnings, func(w result.Warning) [4]any { return [4]any{w.Result, w.Rule, w.MissingCluster, w.Harmful} }) {
		w := group[0]
		message, hint := wordsOf(in, &w)
		if more := len(group) - 1; more > 0 {
			message += fmt.Sprintf(" (and %d more)", more)
		}
		at := diff.Change{File: w.File, Line: w.Span.Start.Line}
		kind, subject := w.Rule, w.Result.Name
		if w.MissingCluster != "" { // --accept had this kind before the rule existed
			kind, subject = result.ReasonUnknownCluster, w.MissingCluster
		}
		reason := result.NewReason(kind, subject, at, fmt.Sprintf("in %s, %s [%s]", result.TheSubject, message, w.Rule))
		if !w.Harmful {
			reason = reason.ForReview("this is intended; 'edsctl rules " + w.Rule + "' explains the rule")
		}
		reason.Display.Advice = hint
		reason.FromRule = true
		w.Result.AddReason(reason)
	}
}

// wordsOf returns the message and the hint of a warning without the secrets that they may quote.
func wordsOf(s side.Side, w *result.Warning) (message, hint string) {
	isInSecret := func(key side.Mount) bool {
		return key.Kind == "Secret" && key.File == w.File && key.Covers(w.Span.Start.Line)
	}
	hasSecret := func(f *workspace.File) bool {
		hasFile := f.Name == w.File || f.LoadsKeysOf(w.File)
		return hasFile && slices.ContainsFunc(side.KeysOf(f), isInSecret)
	}
	if slices.ContainsFunc(s.Files, hasSecret) {
		return lint.Lookup(w.Rule).Summary, ""
	}
	secrets := redact.InText(s.Text(w.File))
	return secrets.Hide(w.Message), secrets.Hide(w.Hint)
}

// resultFor returns the result of the edit that causes a warning. If that is not known, the warning gets a result of its own.
func resultFor(report *result.Report, w *result.Warning) *result.Result {
	line := w.Span.Start.Line
	surrounds := func(start result.FileLine) bool {
		return start.File == w.File && start.Line <= line && line <= max(start.Line, report.LastLines[start])
	}
	isInObject := func(c diff.Change) bool {
		if !w.Object.IsKnown() || c.File != w.File || c.InOld {
			return false
		}
		return w.Object.Start.Line <= c.Line && c.Line <= w.Object.End.Line
	}

	own := result.New(cmp.Or(w.Resource, w.File), "", w.File)
	for _, matches := range []func(*result.Result) bool{
		func(r *result.Result) bool { return isAbout(r, w.About) },
		func(r *result.Result) bool {
			return slices.ContainsFunc(r.Changes, func(c diff.Change) bool {
				return !c.InOld && surrounds(result.FileLine{File: c.File, Line: c.Line})
			})
		},
		func(r *result.Result) bool { return slices.ContainsFunc(r.TakesFrom, surrounds) },
		func(r *result.Result) bool { return slices.ContainsFunc(r.Changes, isInObject) },
		func(r *result.Result) bool { return r.Name == own.Name && r.NewFile == own.NewFile },
	} {
		if i := slices.IndexFunc(report.Results, matches); i >= 0 {
			return report.Results[i]
		}
	}

	report.Results = append(report.Results, own)
	return own
}

// isAbout reports whether a result compares an assignment or cluster, which may be nil.
func isAbout(r *result.Result, resource *eds.Resource) bool {
	if resource == nil || r.Alias != "" { // only listeners and routes have an alias
		return false
	}
	isAssignment := r.Name == resource.Name && r.NewFile == resource.File
	isCluster := r.Name == side.ClusterOf(resource).GetName() && r.NewFile == side.ClusterPlace(resource).File
	return isAssignment || isCluster
}
