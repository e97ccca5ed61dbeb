package rewrite

import (
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
)

// distinctFindings returns each finding once, although every cluster that uses its assignment has it.
func distinctFindings(findings []diag.Finding) []diag.Finding {
	type identity struct {
		file, rule, path, message string
		span                      diag.Span
		severity                  diag.Severity
	}
	copies := grouping.By(findings, func(f diag.Finding) identity {
		return identity{f.File, f.Rule, f.Path.String(), f.Message, f.Span, f.Severity}
	})
	return grouping.Map(copies, func(equal []diag.Finding) diag.Finding { return equal[0] })
}
