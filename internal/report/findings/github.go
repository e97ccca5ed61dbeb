package findings

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// validationGitHub writes workflow commands, which GitHub shows as annotations. Findings beyond its limit become plain log
// lines, and the summary follows.
func validationGitHub(w io.Writer, v *Validation, o layout.Options) error {
	out := bufio.NewWriter(w)
	findings, otherClients := v.forReview(o)
	var counts [diag.Error + 1]int
	counts[diag.Error] = len(o.Gaps())
	logged := 0
	for _, f := range findings {
		if counts[f.Severity]++; counts[f.Severity] > report.MaxAnnotations && !o.ShowAll {
			fmt.Fprintln(out, escape.Line(fmt.Sprintf("%s: %s: %s [%s]", place(f.File, f.Span.Start), f.Severity, messageWithHint(f), f.Rule)))
			logged++
			continue
		}
		fmt.Fprintf(out, "::%s file=%s", githubLevel(f.Severity), report.EscapeProperty(escape.Text(v.repositoryPath(f.File))))
		if s := f.Span; s.IsKnown() {
			fmt.Fprintf(out, ",line=%d", s.Start.Line)
			if s.End.IsKnown() {
				fmt.Fprintf(out, ",endLine=%d", s.End.Line)
			}
			fmt.Fprintf(out, ",col=%d", s.Start.Column)
			if s.End.Line == s.Start.Line { // GitHub refuses columns of an annotation over several lines
				fmt.Fprintf(out, ",endColumn=%d", s.End.Column)
			}
		}
		fmt.Fprintf(out, ",title=%s::%s\n", report.EscapeProperty(f.Rule), report.EscapeData(escape.Text(details(f))))
	}
	if logged > 0 {
		fmt.Fprintf(out, "%s only in this log: GitHub shows %d annotations of each level per step\n", escape.Count(logged, "finding"), report.MaxAnnotations)
	}
	if logged > 0 || !o.Quiet {
		omitted := omissions{otherClients: otherClients, namesOthers: true, inputs: o.IsIncomplete()}
		for _, text := range v.ending(omitted, o) {
			_, _ = fmt.Fprintln(out, text)
		}
	}
	return out.Flush()
}

func githubLevel(s diag.Severity) string {
	if s == diag.Info {
		return "notice"
	}
	return s.String()
}

// details is a finding's message with what the clients do and the hint, for formats that hold one text.
func details(f *diag.Finding) string {
	lines := []string{f.Message}
	for _, e := range effectsOf(f) {
		lines = append(lines, layout.JoinNonEmpty(": ", e.who, e.consequence, phrase.ClientMessage(e.logged)))
	}
	if f.Hint != "" {
		lines = append(lines, "hint: "+f.Hint)
	}
	return strings.Join(lines, "\n")
}
