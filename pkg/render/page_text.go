package render

import (
	"bufio"
	"cmp"
	"io"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/textwrap"
)

// screenLines is what a terminal of 40 lines shows beside the command and the next prompt.
const screenLines = 38

// pageWidth is the width of prose, and of tables if the width of the output is not known.
const pageWidth = 80

// textWriter lays out blocks for a terminal or a pipe.
type textWriter struct {
	out *bufio.Writer // keeps the first error until Flush
	Options
	height  int // the lines of a screen that were filled
	gapDue  bool
	scratch []byte // for the paragraph or row that is being built
}

func newTextWriter(w io.Writer, o Options) *textWriter {
	return &textWriter{out: bufio.NewWriter(w), Options: o}
}

func writeText(w io.Writer, o Options, page ...block) error {
	t := newTextWriter(w, o)
	t.write(page...)
	return t.out.Flush()
}

func (t *textWriter) write(page ...block) {
	for _, b := range page {
		switch b := b.(type) {
		case blocks:
			t.write(b...)
		case heading:
			t.gapDue = true
			title := t.span(strong(b.title))
			t.line(joinNonEmpty("  ", title, printable(b.detail), t.span(span{text: b.place, style: dim})))
		case paragraph:
			t.paragraph(b)
		case notes:
			for _, note := range b.texts {
				t.paragraph(paragraph{prefix: b.indent + "note: ", text: plain(note), wrap: b.wrap})
			}
		case facts:
			t.facts(b)
		case grid:
			t.grid(b)
		case gap:
			t.gapDue = true
		case closing:
			if t.height > screenLines {
				t.write(gap{}, b())
			}
		case verbatim:
			t.line(string(b))
		}
	}
}

// line writes text that is escaped and laid out.
func (t *textWriter) line(s string) {
	if t.gapDue && t.height > 0 {
		t.height++
		_ = t.out.WriteByte('\n')
	}
	t.height++
	if t.Width > 0 {
		t.height += (textwrap.Width(s) - 1) / t.Width
	}
	t.gapDue = false
	_, _ = t.out.WriteString(s)
	_ = t.out.WriteByte('\n')
}

// span escapes and paints a span.
func (t *textWriter) span(s span) string {
	return t.styled(s, printable(s.text))
}

func (t *textWriter) styled(s span, escaped string) string {
	return palette(t.Color).paint(markups[s.markup].text.around(escaped), s.style)
}

func (t *textWriter) paragraph(p paragraph) {
	escaped := printable
	if p.multiline {
		escaped = escape.Text
	}
	t.scratch = t.scratch[:0]
	lastStart := 0
	for _, s := range p.text {
		lastStart = len(t.scratch)
		t.scratch = append(t.scratch, t.styled(s, escaped(s.text))...)
	}
	width := 0
	switch p.wrap {
	case wrapOnTerminal:
		width = t.Width
	case wrapAlways:
		width = min(t.tableWidth(), pageWidth)
	}
	text := string(t.scratch)
	if p.keepLast && width > 0 && textwrap.Width(text) > width {
		text = text[:lastStart] + "\n" + strings.Replace(text[lastStart:], "  ", "", 1)
	}
	t.wrapped(printable(p.prefix), text, p.hang, width)
}

func (t *textWriter) facts(list facts) {
	labelWidth := 0
	for _, f := range list {
		labelWidth = max(labelWidth, len(f.label))
	}

	for _, f := range list {
		prefix := "  " + t.span(span{text: f.label, style: dim}) + spaces(labelWidth-len(f.label)+columnGap)
		text := printable(f.text())
		if t.Width > 0 {
			text = breakBetween(f.items, t.Width-textwrap.Width(prefix))
		}
		t.wrapped(prefix, text, 0, t.Width)
	}
}

// breakBetween escapes and joins the items of a list. An item that would exceed the width starts a new line.
func breakBetween(items []string, width int) string {
	var lines []string
	for i, item := range items {
		item = oneLine(item)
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

// wrapped writes escaped text after a prefix, within a width unless that is 0.
func (t *textWriter) wrapped(prefix, text string, hang, width int) {
	start := textwrap.Width(prefix)
	for part := range strings.SplitSeq(text, "\n") {
		lines := []string{part}
		if width > 0 && textwrap.Width(prefix+part) > width {
			lines = textwrap.Lines(part, width-start-hang)
		}
		for _, s := range lines {
			t.line(strings.TrimRight(prefix+s, " "))
			prefix = spaces(start + hang)
		}
	}
}

// tableWidth is the width that tables should stay within.
func (t *textWriter) tableWidth() int { return cmp.Or(t.Width, pageWidth) }

func spaces(n int) string { return strings.Repeat(" ", n) }
