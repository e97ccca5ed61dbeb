package editing

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Warnings are the findings of validation that previewed edits add, by the name of the edited file.
type Warnings map[string][]diag.Finding

// Notes words the first few warnings of each rule. They have no positions, because the edited text is not saved.
func (w Warnings) Notes() (notes diag.Notes) {
	var all diag.Notes
	for _, file := range slices.Sorted(maps.Keys(w)) {
		for _, f := range w[file] {
			if f.IsInvalid() { // the simulation reports an old error itself
				continue
			}

			kind := "a warning"
			if f.FailsRequests {
				kind = "an outage"
			}
			all = append(all, diag.Notef(f.Rule, "the edit adds %s: %s [%s]", kind, f.Message, f.Rule).About(f.Resource))
		}
	}

	const perRule = 5
	for _, same := range grouping.By(grouping.Distinct(all), func(n diag.Note) string { return n.Code }) {
		notes = append(notes, same[:min(len(same), perRule)]...)
		if rule := same[0].Code; len(same) > perRule {
			notes = append(notes, diag.Notef(rule, "the edit adds %d such findings in all [%s]", len(same), rule))
		}
	}
	return notes
}
