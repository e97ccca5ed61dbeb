package findings

import (
	"cmp"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// After returns the validation as the end of a recording.
func (v *Validation) After(past outcome.Ending) *Validation {
	end := *v
	end.past = &past
	return &end
}

// foundAtEnd is found for a recording.
func (v *Validation) foundAtEnd(counts [diag.Error + 1]int) string {
	hasProblems := counts[diag.Error]+counts[diag.Warning] > 0
	if v.past.IsCalm() && !hasProblems {
		return v.found(counts, false)
	}

	var now []string
	if hasProblems {
		now = append(now, v.found(counts, false))
	}
	if names := v.past.Stalled; len(names) > 0 {
		now = append(now, "no endpoints for "+phrase.QuotedList(names, phrase.Few))
	}
	if v.past.IsLooping {
		now = append(now, "a loop of resends")
	}

	var earlier []string
	if n := v.past.Errors; n > 0 {
		earlier = append(earlier, escape.Count(n, "earlier error"))
	}
	if n := v.past.Warnings; n > 0 {
		earlier = append(earlier, escape.Count(n, "earlier warning"))
	}
	return layout.JoinNonEmpty(", and ", strings.Join(earlier, ", "), cmp.Or(strings.Join(now, " and "), "no problems")+" at the end")
}
