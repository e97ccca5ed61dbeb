package findings

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// validationText writes for people: each finding with its source line, then the verdicts that no finding explains, then a
// summary.
func validationText(w io.Writer, v *Validation, o layout.Options) error {
	t := findingWriter{TextWriter: layout.NewTextWriter(w, o), v: v}
	findings, omitted := v.forPeople(o)
	ending := v.ending(omitted, o)

	var folded map[*diag.Finding][]*diag.Finding
	var spellings []*diag.Finding
	if !o.ShowsEverything() {
		spellings, findings = layout.Partition(findings, isAboutSpelling)
		findings, t.consequences = splitConsequences(findings)
		findings, folded = foldFindings(findings)
	}
	advice := " (--show-all)"
	if v.Files == 0 { // commands that report on no files lack that flag
		advice = " (-v)"
	}
	for _, f := range findings {
		t.finding(f)
		t.foldedLine(folded[f], advice)
	}
	t.spellingLines(spellings)
	t.verdicts(advice)
	if !o.Quiet && !v.omitsEnding {
		for _, text := range ending {
			t.Paragraph(layout.Paragraph{Text: text, Wrap: layout.WrapOnTerminal})
		}
	}
	return t.Out.Flush()
}

// Findings writes the findings of a command that has no report, such as an edit, and folds repeated ones. line is as in
// Validation.
func Findings(w io.Writer, findings []diag.Finding, line func(file string, line int) (string, bool), o layout.Options) error {
	findings = redact.Report(findings)
	t := findingWriter{TextWriter: layout.NewTextWriter(w, o), v: &Validation{Line: line}, brief: true}
	all := make([]*diag.Finding, len(findings))
	for i := range findings {
		all[i] = &findings[i]
	}
	all, t.consequences = splitConsequences(all)
	shown, folded := foldFindings(all)
	for _, f := range shown {
		t.finding(f)
		t.foldedLine(folded[f], "")
	}
	return t.Out.Flush()
}

// findingWriter writes each block as soon as it is built, because there may be very many findings.
type findingWriter struct {
	*layout.TextWriter
	v     *Validation
	brief bool // leave out what the clients do

	consequences map[*diag.Finding][]*diag.Finding // by cause; each gets one line below it

	last      string // the source line that was shown last: one of megabytes can have thousands of findings
	lastRunes []rune
}

// message writes a paragraph. The later lines of a text of several lines are indented below it.
func (t *findingWriter) message(indent string, text ...layout.Span) {
	const laterIndent = 6
	t.Paragraph(layout.Paragraph{Prefix: indent, Text: text, Hang: max(0, laterIndent-len(indent)), Multiline: true, Wrap: layout.WrapOnTerminal})
}

// logged prepares the message that a client logs.
func (t *findingWriter) logged(message string) string {
	if !t.Verbose {
		message = phrase.LastClause(message)
	}
	return bounded(phrase.ClientMessage(message))
}

func (t *findingWriter) headline(f *diag.Finding, text string) {
	t.message("", placeOf(f.File, f.Span.Start), layout.Span{Text: ": "}, layout.SeveritySpan(f.Severity),
		layout.Span{Text: ": " + bounded(text) + " "}, layout.RuleSpan(f.Rule))
}

func (t *findingWriter) finding(f *diag.Finding) {
	const indent = "  "
	t.headline(f, f.Message)
	t.snippet(f)
	if !f.Span.IsKnown() && f.Resource != "" {
		resource := strings.TrimSpace(fmt.Sprintf("%q %s", report.Shortened(f.Resource, report.MaxName), f.Path))
		t.message(indent, layout.Span{Text: "in " + layout.Printable(resource)})
	}
	if f.Hint != "" {
		t.hint(indent, f.Hint)
	}
	if !t.brief {
		for _, e := range effectsOf(f) {
			t.message(indent, layout.Strong(e.who+":"), layout.Span{Text: " " + layout.JoinNonEmpty(": ", e.consequence, t.logged(e.logged))})
		}
	}
	for _, c := range t.consequences[f] {
		t.message(indent, layout.Span{Text: "resulting "}, layout.SeveritySpan(c.Severity),
			layout.Span{Text: ": " + bounded(c.Message) + " "}, layout.RuleSpan(c.Rule))
	}
}

// hint gives each piece of advice a line.
func (t *findingWriter) hint(indent, text string) {
	const label = "hint:"
	first, further := phrase.Facts(bounded(text))
	t.message(indent, layout.Span{Text: label, Style: layout.Bold | layout.Green}, layout.Span{Text: " " + first})
	for _, advice := range further {
		t.message(indent+layout.Spaces(len(label+" ")), layout.Span{Text: advice})
	}
}

// placeOf starts a message. It escapes the line breaks in the name of a file, which a message would keep.
func placeOf(file string, p diag.Position) layout.Span {
	return layout.Strong(place(layout.Printable(file), p))
}

// bounded prepares a text of a file or a client for a message.
func bounded(text string) string {
	return report.Shortened(strings.TrimRight(text, "\n"), report.MaxText)
}

// snippet writes the source line of a finding with a caret under its span.
func (t *findingWriter) snippet(f *diag.Finding) {
	const indent = "  "
	if t.v.Line == nil || !f.Span.IsKnown() {
		return
	}
	line, ok := t.v.Line(f.File, f.Span.Start.Line)
	if !ok {
		return
	}
	number := strconv.Itoa(f.Span.Start.Line)
	paint := layout.Palette(t.Color).Paint
	bar := paint("|", layout.Blue)
	if line != t.last {
		t.last, t.lastRunes = line, lineRunes(line)
	}
	width := snippetWidth
	if t.Width > 0 {
		width = t.Width - len(indent+number+" | ")
	}
	text, marks := markedLine(t.lastRunes, f.Span, width)
	t.Line(fmt.Sprintf("  %s %s%s", paint(number, layout.Blue), bar, strings.TrimRight(" "+text, " ")))
	t.Line(fmt.Sprintf("  %s %s %s", strings.Repeat(" ", len(number)), bar, paint(marks, layout.Bold|layout.Green)))
}

// label names a resource in text.
func label(r *validate.Resource) string {
	switch {
	case r.Kind != "" && r.Name == "":
		return r.Kind
	case r.Kind != "":
		return r.Kind + " " + strconv.Quote(report.Shortened(r.Name, report.MaxName))
	case r.Name == "" && r.Absent:
		return "no assignment"
	case r.Name == "":
		return "assignment without a name"
	}
	return "assignment " + strconv.Quote(report.Shortened(r.Name, report.MaxName))
}
