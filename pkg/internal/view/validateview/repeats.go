package validateview

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
)

// statement is what a finding says about a place. The aliases of a YAML anchor make it once each, with another resource or path.
type statement struct {
	file, rule, message string
	span                diag.Span
}

func statementOf(f *diag.Finding) statement { return statement{f.File, f.Rule, f.Message, f.Span} }

// WithoutRepeats keeps the first of the findings that say the same about one place, and have the same effects.
func WithoutRepeats(findings []diag.Finding) []diag.Finding {
	type key struct {
		statement statement
		mistake   mistake
	}

	seen := map[key]bool{}
	return slices.DeleteFunc(slices.Clone(findings), func(f diag.Finding) bool {
		k := key{statementOf(&f), mistakeOf(&f)}
		isRepeat := seen[k] && f.Span.IsKnown()
		seen[k] = true
		return isRepeat
	})
}
