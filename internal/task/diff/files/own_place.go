package files

import (
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// AddOwnErrors fails a new file for the errors that it has only under its own bootstrap. own are its findings there. The sides
// were compared under the bootstrap of the old file, and that comparison has judged whatever either file has there.
func AddOwnErrors(report *result.Report, before, after side.Side, own []diag.Finding) {
	errors := grouping.Where(own, func(f diag.Finding) bool { return f.Severity == diag.Error })
	for _, s := range []side.Side{before, after} {
		for _, root := range s.Roots() {
			errors = baseline.Introduced(s.Workspace.Findings(root), errors, s.Text, after.Text)
		}
	}

	for _, f := range errors {
		report.Results = append(report.Results, failureOf(after, f, f.Rule, "under its own bootstrap, "))
	}
}

// failureOf returns a result for an error that no pair of resources shows.
func failureOf(in side.Side, f diag.Finding, kind, introduction string) *result.Result {
	message, hint := wordsOf(in, &result.Warning{Finding: f})
	at := diff.Change{Kind: result.KindFile, Field: kind, Text: introduction + message, Effect: diff.Computed, File: f.File, Line: f.Span.Start.Line}

	r := result.New(f.File, "", f.File, at)
	r.Fail(kind, at, "%s [%s]", at.Text, f.Rule)
	r.Reasons[0].Display.Advice = hint
	return r
}
