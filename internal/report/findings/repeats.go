package findings

import "github.com/edsctl/edsctl/pkg/diag"

// statement is what a finding says about a place. The aliases of a YAML anchor make it once each, with another resource or path.
type statement struct {
	file, rule, message string
	span                diag.Span
}

func statementOf(f *diag.Finding) statement { return statement{f.File, f.Rule, f.Message, f.Span} }

// WithoutRepeats returns a copy with only the first of the findings that say the same about one place, and have the same effects.
func (v *Validation) WithoutRepeats() *Validation {
	type key struct {
		statement statement
		mistake   mistake
	}

	listed := *v
	listed.Findings, listed.Identities = make([]diag.Finding, 0, len(v.Findings)), nil
	seen := map[key]bool{}
	for i, f := range v.Findings {
		k := key{statementOf(&f), mistakeOf(&f)}
		if seen[k] && f.Span.IsKnown() {
			continue
		}

		seen[k] = true
		listed.Findings = append(listed.Findings, f)
		if i < len(v.Identities) {
			listed.Identities = append(listed.Identities, v.Identities[i])
		}
	}
	return &listed
}
