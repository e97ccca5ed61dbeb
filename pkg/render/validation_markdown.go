package render

import (
	"io"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// validationMarkdown writes a pull request comment or a job summary: the totals, then the findings with errors first.
func validationMarkdown(w io.Writer, v *Validation, o Options) error {
	findings, omitted := v.forPeople(o)
	remaining := len(findings)
	var folded map[*diag.Finding][]*diag.Finding
	if len(findings) > manyItems && !o.showsEverything() {
		findings, folded = foldFindings(findings)
	}
	sortBySeverity(findings)
	var b strings.Builder
	b.WriteString(markdownWriter{}.render(heading{title: "edsctl validate"}, paragraph{text: v.summary(omitted)}))
	if len(findings) > 0 {
		g := grid{header: []string{"Severity", "Location", "Finding", "Rule"}}
		b.WriteString("\n" + g.markdownHeader())
	}
	for _, f := range findings { // one row at a time, since only a few hundred fit
		row := findingRow(f, place(f.File, f.Span.Start), messageWithHint(f))
		if len(folded[f]) > 0 {
			file, text := describeFolded(folded[f])
			row += findingRow(f, file, text+" (--show-all)")
		}
		if b.Len()+len(row) > maxMarkdownBytes && !o.ShowAll {
			b.WriteString(notShown(remaining, "finding"))
			break
		}
		b.WriteString(row)
		remaining -= 1 + len(folded[f])
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func findingRow(f *diag.Finding, location, text string) string {
	rule := gridCell{span: span{text: f.Rule, markup: asCode}}
	return markdownRow(append(textCells(f.Severity.String(), location, text), rule))
}
