package findings

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// isAboutSpelling reports whether a finding concerns only a deprecated way to write something that works. In most repositories,
// these outnumber all others.
func isAboutSpelling(f *diag.Finding) bool {
	return f.Rule == "deprecated-field" && f.Severity < diag.Error
}

// spellingLines writes the first place of each field, its count and its hint.
func (t *findingWriter) spellingLines(findings []*diag.Finding) {
	asNote := func(f *diag.Finding) diag.Note {
		field := mistakeOf(f).field
		return diag.Note{Code: f.Rule + " " + field, Subject: field, Text: f.Message}
	}
	for _, same := range layout.Fold(findings, asNote) {
		first := same[0]
		text := first.Message
		switch files := len(layout.GroupBy(same, func(f *diag.Finding) string { return f.File })); {
		case files > 1:
			text += fmt.Sprintf(" (%d times in %d files)", len(same), files)
		case len(same) > 1:
			text += fmt.Sprintf(" (%d times)", len(same))
		}
		t.headline(first, text)
		if first.Hint != "" {
			t.hint("  ", first.Hint)
		}
	}
}
