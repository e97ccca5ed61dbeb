package findings

import (
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// validationMarkdown writes a pull request comment or a job summary: the totals, then the findings with errors first.
func validationMarkdown(w io.Writer, v *Validation, o layout.Options) error {
	findings, omitted := v.forPeople(o)
	remaining := len(findings)
	var folded map[*diag.Finding][]*diag.Finding
	if len(findings) > layout.ManyItems && !o.ShowsEverything() {
		findings, folded = foldFindings(findings)
	}
	sortBySeverity(findings)
	var b strings.Builder
	head := []layout.Block{layout.Heading{Title: "edsctl validate"}}
	ending := v.ending(omitted, o)
	last := len(ending) - 1
	for _, text := range slices.Concat(ending[last:], ending[:last]) { // a comment is read from the top
		head = append(head, layout.Paragraph{Text: text})
	}
	b.WriteString(layout.MarkdownWriter{}.Render(head...))
	if len(findings) > 0 {
		g := layout.Grid{Header: []string{"Severity", "Location", "Finding", "Rule"}}
		b.WriteString("\n" + g.MarkdownHeader())
	}
	for _, f := range findings { // one row at a time, since only a few hundred fit
		row := findingRow(f, place(f.File, f.Span.Start), messageWithHint(f))
		if len(folded[f]) > 0 {
			file, text := describeFolded(folded[f])
			row += findingRow(f, file, text+" (--show-all)")
		}
		if b.Len()+len(row) > layout.MaxMarkdownBytes && !o.ShowAll {
			b.WriteString(layout.NotShown(remaining, "finding"))
			break
		}
		b.WriteString(row)
		remaining -= 1 + len(folded[f])
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func findingRow(f *diag.Finding, location, text string) string {
	rule := layout.Cell{Span: layout.Span{Text: f.Rule, Markup: layout.AsCode}}
	return layout.MarkdownRow(append(layout.TextCells(f.Severity.String(), location, text), rule))
}
