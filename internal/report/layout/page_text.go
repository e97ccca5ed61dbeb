package layout

import (
	"bufio"
	"cmp"
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/textwrap"
)

// ScreenLines is the length of a screen where a layout must not depend on the terminal, or there is none.
const ScreenLines = 38

// pageWidth is the width of prose, and of tables if the width of the output is not known.
const pageWidth = 80

// TextWriter lays out blocks for a terminal or a pipe.
type TextWriter struct {
	Out *bufio.Writer // keeps the first error until Flush
	Options
	Height  int // the lines of a screen that were filled
	gapDue  bool
	scratch []byte // for the paragraph or row that is being built
}

func NewTextWriter(w io.Writer, o Options) *TextWriter {
	return &TextWriter{Out: bufio.NewWriter(w), Options: o}
}

func WriteText(w io.Writer, o Options, page ...Block) error {
	t := NewTextWriter(w, o)
	t.Write(page...)
	return t.Out.Flush()
}

func (t *TextWriter) Write(page ...Block) {
	for _, b := range page {
		switch b := b.(type) {
		case Blocks:
			t.Write(b...)
		case Heading:
			t.gapDue = true
			title := t.span(Strong(b.Title))
			t.Line(JoinNonEmpty("  ", title, Printable(b.Detail), t.span(Span{Text: b.place, Style: Dim})))
		case Paragraph:
			t.Paragraph(b)
		case Notes:
			for _, note := range b.Texts {
				t.note(b.Indent, note, b.Wrap)
			}
		case Facts:
			t.facts(b)
		case Grid:
			t.grid(b)
		case Gap:
			t.gapDue = true
		case Closing:
			t.closing(b)
		case Verbatim:
			for line := range strings.SplitSeq(string(b), "\n") {
				t.Line(line)
			}
		}
	}
}

// note gives each fact of a note a line.
func (t *TextWriter) note(indent, text string, wrap wrapping) {
	const label = "note: "
	answer, further := phrase.Facts(text)
	t.Paragraph(Paragraph{Prefix: indent + label, Text: Plain(answer), Wrap: wrap})
	for _, fact := range further {
		t.Paragraph(Paragraph{Prefix: indent + Spaces(len(label)), Text: Plain(fact), Wrap: wrap})
	}
}

func (t *TextWriter) closing(c Closing) {
	const reservedRows = 4 // for the notes on standard error, and the prompt
	switch {
	case t.Rows > 0 && t.Height > t.Rows-reservedRows:
		t.Write(Gap{}, c.Answer(), c.Details)
	case t.Rows == 0 && t.Height > ScreenLines:
		t.Write(Gap{}, c.Answer())
	}
}

// Line writes text that is escaped and laid out.
func (t *TextWriter) Line(s string) {
	if t.gapDue && t.Height > 0 {
		t.Height++
		_ = t.Out.WriteByte('\n')
	}
	t.Height++
	if t.Width > 0 {
		t.Height += (textwrap.Width(s) - 1) / t.Width
	}
	t.gapDue = false
	_, _ = t.Out.WriteString(s)
	_ = t.Out.WriteByte('\n')
}

// span escapes and paints a span.
func (t *TextWriter) span(s Span) string {
	return t.styled(s, Printable(s.Text))
}

func (t *TextWriter) styled(s Span, escaped string) string {
	return Palette(t.Color).Paint(markups[s.Markup].text.Around(escaped), s.Style)
}

func (t *TextWriter) Paragraph(p Paragraph) {
	escaped := Printable
	if p.Multiline {
		escaped = escape.Text
	}
	t.scratch = t.scratch[:0]
	lastStart := 0
	for _, s := range p.Text {
		lastStart = len(t.scratch)
		t.scratch = append(t.scratch, t.styled(s, escaped(s.Text))...)
	}
	width := 0
	switch p.Wrap {
	case WrapOnTerminal:
		width = t.Width
	case WrapAlways:
		width = min(t.tableWidth(), pageWidth)
	}
	text := string(t.scratch)
	if p.KeepLast && width > 0 && textwrap.Width(text) > width {
		text = text[:lastStart] + "\n" + strings.Replace(text[lastStart:], "  ", "", 1)
	}
	t.Wrapped(Printable(p.Prefix), text, p.Hang, width)
}

func (t *TextWriter) facts(list Facts) {
	labelWidth := 0
	for _, f := range list {
		labelWidth = max(labelWidth, len(f.label))
	}

	for _, f := range list {
		prefix := "  " + t.span(Span{Text: f.label, Style: Dim}) + Spaces(labelWidth-len(f.label)+columnGap)
		text := Printable(f.text())
		if t.Width > 0 {
			text = breakBetween(f.items, t.Width-textwrap.Width(prefix))
		}

		first, further := phrase.Facts(text)
		t.Wrapped(prefix, strings.Join(append([]string{first}, further...), "\n"), 0, t.Width)
	}
}

// breakBetween escapes and joins the items of a list. An item that would exceed the width starts a new line.
func breakBetween(items []string, width int) string {
	var lines []string
	for i, item := range items {
		item = OneLine(item)
		if i < len(items)-1 {
			item += ","
		}

		if last := len(lines) - 1; last >= 0 && textwrap.Width(lines[last]+" "+item) <= width {
			lines[last] += " " + item
		} else {
			lines = append(lines, item)
		}
	}
	return strings.Join(lines, "\n")
}

// Wrapped writes escaped text after a prefix, within a width unless that is 0.
func (t *TextWriter) Wrapped(prefix, text string, hang, width int) {
	start := textwrap.Width(prefix)
	for part := range strings.SplitSeq(text, "\n") {
		lines := []string{part}
		if width > 0 && textwrap.Width(prefix+part) > width {
			lines = textwrap.Lines(part, width-start-hang)
		}
		for _, s := range lines {
			t.Line(strings.TrimRight(prefix+s, " "))
			prefix = Spaces(start + hang)
		}
	}
}

// tableWidth is the width that tables should stay within.
func (t *TextWriter) tableWidth() int { return cmp.Or(t.Width, pageWidth) }

func Spaces(n int) string { return strings.Repeat(" ", n) }
