package render

import (
	"io"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
	"github.com/edsctl/edsctl/pkg/internal/view/report"
	"github.com/edsctl/edsctl/pkg/lint"
)

// RuleList writes one line a rule.
func RuleList(w io.Writer, rules []lint.Rule) error { return ListRules(w, rules, Options{}) }

// RuleExplanations writes all that the registry says about each rule, with an example that fires it and one that does
// not.
func RuleExplanations(w io.Writer, rules []lint.Rule) error {
	return ExplainRules(w, rules, Options{})
}

// Printable replaces the control characters of a text from elsewhere.
func Printable(text string) string { return escape.Text(text) }

// OneLine is Printable without newlines and tabs.
func OneLine(text string) string { return layout.OneLine(text) }

// Options say how a format is written.
type Options = layout.Options

// DiffFinding is what a rule about updates reports.
type DiffFinding = report.UpdateFinding
