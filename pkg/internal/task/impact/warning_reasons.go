package impact

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/lint"
)

// warning is a finding of validate that the change introduces.
type warning struct {
	diag.Finding
	about   *eds.Resource // its assignment or cluster, or nil
	object  diag.Span     // of its Kubernetes object, if it has one
	harmful bool
	result  *Result // see resultFor
}

// fileLine is a line of the new side.
type fileLine struct {
	file string
	line int
}

// addWarnings gives each result one reason for each rule that it newly breaks.
func (report *Report) addWarnings(in Side, warnings []warning) {
	for i := range warnings {
		warnings[i].result = report.resultFor(&warnings[i])
	}
	report.warnings = append(report.warnings, warnings...)

	for _, group := range grouping.By(warnings, func(w warning) [4]any { return [4]any{w.result, w.Rule, w.MissingCluster, w.harmful} }) {
		w := group[0]
		message, hint := in.wordsOf(&w)
		if more := len(group) - 1; more > 0 {
			message += fmt.Sprintf(" (and %d more)", more)
		}
		at := diff.Change{File: w.File, Line: w.Span.Start.Line}
		kind, subject := w.Rule, w.result.Name
		if w.MissingCluster != "" { // --accept had this kind before the rule existed
			kind, subject = reasonUnknown, w.MissingCluster
		}
		reason := newReason(kind, subject, at, fmt.Sprintf("in %s, %s [%s]", theSubject, message, w.Rule))
		if !w.harmful {
			reason = reason.asAdvice("this is intended; 'edsctl rules " + w.Rule + "' explains the rule")
		}
		reason.Display.Advice = hint
		reason.fromRule = true
		w.result.addReason(reason)
	}
}

// wordsOf returns the message and the hint of a warning without the secrets that they may quote.
func (s Side) wordsOf(w *warning) (message, hint string) {
	isInSecret := func(key mount) bool {
		return key.Kind == "Secret" && key.file == w.File && key.covers(w.Span.Start.Line)
	}
	hasSecret := func(f *workspace.File) bool {
		hasFile := f.Name == w.File || f.LoadsKeysOf(w.File)
		return hasFile && slices.ContainsFunc(keysOf(f), isInSecret)
	}
	if slices.ContainsFunc(s.Files, hasSecret) {
		return lint.Lookup(w.Rule).Summary, ""
	}
	secrets := redact.InText(s.Text(w.File))
	return secrets.Hide(w.Message), secrets.Hide(w.Hint)
}

// resultFor returns the result of the edit that causes a warning. If that is not known, the warning gets a result of its own.
func (report *Report) resultFor(w *warning) *Result {
	line := w.Span.Start.Line
	surrounds := func(start fileLine) bool {
		return start.file == w.File && start.line <= line && line <= max(start.line, report.lastLines[start])
	}
	isInObject := func(c diff.Change) bool {
		if !w.object.IsKnown() || c.File != w.File || c.InOld {
			return false
		}
		return w.object.Start.Line <= c.Line && c.Line <= w.object.End.Line
	}

	own := newResult(cmp.Or(w.Resource, w.File), "", w.File)
	for _, matches := range []func(*Result) bool{
		func(r *Result) bool { return r.isAbout(w.about) },
		func(r *Result) bool {
			return slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return !c.InOld && surrounds(fileLine{c.File, c.Line}) })
		},
		func(r *Result) bool { return slices.ContainsFunc(r.takesFrom, surrounds) },
		func(r *Result) bool { return slices.ContainsFunc(r.Changes, isInObject) },
		func(r *Result) bool { return r.Name == own.Name && r.NewFile == own.NewFile },
	} {
		if i := slices.IndexFunc(report.Results, matches); i >= 0 {
			return report.Results[i]
		}
	}

	report.Results = append(report.Results, own)
	return own
}

// isAbout reports whether a result compares an assignment or cluster, which may be nil.
func (r *Result) isAbout(resource *eds.Resource) bool {
	if resource == nil || r.alias != "" { // only listeners and routes have an alias
		return false
	}
	isAssignment := r.Name == resource.Name && r.NewFile == resource.File
	isCluster := r.Name == clusterOf(resource).GetName() && r.NewFile == clusterPlace(resource).file
	return isAssignment || isCluster
}

// joinWarnings makes each warning among the reasons of a result part of the edit that causes it: the changed setting on its
// line, or else what the result does to the traffic, or else its only changed setting.
func (r *Result) joinWarnings(reasons []Reason) {
	others := slices.DeleteFunc(slices.Clone(reasons), func(reason Reason) bool { return reason.fromRule })
	for i, w := range reasons {
		if !w.fromRule {
			continue
		}
		cause := slices.IndexFunc(others, func(other Reason) bool { return other.File == w.File && other.Line == w.Line })
		if cause < 0 {
			cause = slices.IndexFunc(others, func(other Reason) bool { return other.Change == nil || len(r.Changes) == 1 })
		}
		reasons[i].edit = r.edit
		if cause >= 0 {
			reasons[i].edit = others[cause].group()
			reasons[i].Display.HasCause = others[cause].Change != nil && !r.wholeEdit
		}
	}
}
