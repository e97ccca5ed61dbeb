package render

import (
	"io"
	"strings"
)

// validationMarkdown writes a pull request comment or a job summary: the totals, then the findings with errors first.
func validationMarkdown(w io.Writer, v *Validation, o Options) error {
	findings, omitted := v.forPeople(o)
	sortBySeverity(findings)
	var b strings.Builder
	b.WriteString(markdownWriter{}.render(heading{title: "edsctl validate"}, paragraph{text: v.summary(omitted)}))
	if len(findings) > 0 {
		g := grid{header: []string{"Severity", "Location", "Finding", "Rule"}}
		b.WriteString("\n" + g.markdownHeader())
	}
	for i, f := range findings { // one row at a time, since only a few hundred fit
		row := markdownRow([]gridCell{
			textCell(f.Severity.String()), textCell(place(f.File, f.Span.Start)), textCell(messageWithHint(f)),
			{span: span{text: f.Rule, markup: asCode}},
		})
		if b.Len()+len(row) > maxMarkdownBytes && !o.ShowAll {
			b.WriteString(notShown(len(findings)-i, "finding"))
			break
		}
		b.WriteString(row)
	}
	_, err := io.WriteString(w, b.String())
	return err
}
