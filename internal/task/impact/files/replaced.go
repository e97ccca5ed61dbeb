package files

import (
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/engine/baseline"
	"github.com/edsctl/edsctl/internal/engine/diff"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// AddReplacedErrors fails the new errors in the resources that every environment replaces. isScoped has the files of those.
func AddReplacedErrors(report *result.Report, before, after side.Side, isScoped map[string]bool) {
	errors := grouping.Where(after.ReplacedErrors(), func(f diag.Finding) bool { return isScoped[f.File] && !after.Unnamed[f.File] })
	if len(errors) == 0 {
		return
	}

	var was []diag.Finding
	for _, f := range grouping.Where(before.Roots(), side.IsConfiguration) {
		was = append(was, before.Workspace.Findings(f)...)
	}

	for _, f := range baseline.Introduced(was, errors, before.Text, after.Text) {
		message, hint := wordsOf(after, &result.Warning{Finding: f})
		text := f.Resource + " is replaced in every environment, but its new version is invalid: " + message
		at := diff.Change{Kind: result.KindFile, Field: result.ReasonRejected, Text: text, Effect: diff.Computed, File: f.File, Line: f.Span.Start.Line}

		r := result.New(f.File, "", f.File, at)
		r.Fail(result.ReasonRejected, at, "%s", text)
		r.Reasons[0].Display.Advice = hint
		report.Results = append(report.Results, r)
	}
}
