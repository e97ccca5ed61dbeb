package files

import (
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// AddReplacedErrors fails the new errors in the resources that every environment replaces. isScoped has the files of those.
func AddReplacedErrors(report *result.Report, before, after side.Side, isScoped map[string]bool) {
	errors := grouping.Where(after.ReplacedErrors(), func(f diag.Finding) bool { return isScoped[f.File] && !after.Unnamed[f.File] })
	if len(errors) == 0 {
		return
	}

	var was []diag.Finding
	for _, f := range grouping.Where(before.Roots(), (*workspace.File).IsConfiguration) {
		was = append(was, before.Workspace.Findings(f)...)
	}

	for _, f := range baseline.Introduced(was, errors, before.Text, after.Text) {
		introduction := f.Resource + " is replaced in every environment, but its new version is invalid: "
		report.Results = append(report.Results, failureOf(after, f, result.ReasonRejected, introduction))
	}
}
