package layout

import (
	"cmp"
	"fmt"
	"html"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
)

// MaxMarkdownBytes keeps a report within a GitHub comment, which holds 65,536 characters.
const MaxMarkdownBytes = 60_000

// The markers of paragraphs that are not items of a list.
const (
	QuoteMarker = "> "
	NoteMarker  = "Note: "
)

// MarkdownWriter turns blocks into Markdown. It returns strings, so that a report can share out the size of a comment.
// Each is empty or ends in a line break.
type MarkdownWriter struct{ ShowAll bool }

func WriteMarkdown(w io.Writer, o Options, page ...Block) error {
	_, err := io.WriteString(w, MarkdownWriter{o.ShowAll}.Render(page...))
	return err
}

func (m MarkdownWriter) Render(page ...Block) string { return m.Fit(page, math.MaxInt, "") }

// Fit renders as many blocks as fit in a number of bytes, and counts the rest in a unit.
func (m MarkdownWriter) Fit(page Blocks, room int, unit string) string {
	inList := false
	var parts []string
	for i, b := range page {
		text := m.block(b)
		if text == "" {
			continue
		}

		separator := "\n"
		continuesList := inList && isList(b)
		if len(parts) == 0 || continuesList {
			separator = ""
		}
		inList = isList(b)

		room -= len(separator) + len(text)
		if room < 0 && !m.ShowAll {
			parts = append(parts, NotShown(len(page)-i, unit))
			break
		}
		parts = append(parts, separator, text)
	}
	return strings.Join(parts, "")
}

func NotShown(n int, unit string) string {
	return "\n" + escape.Count(n, "more "+unit) + " not shown (`--show-all`).\n"
}

// isList reports whether a block consists of list items, between which there is no empty line.
func isList(b Block) bool {
	marker := ""
	switch b := b.(type) {
	case Blocks:
		return !slices.ContainsFunc(b, func(part Block) bool { return !isList(part) })
	case Paragraph:
		marker = b.Marker
	case Notes:
		marker = b.Marker
	}
	return marker != "" && marker != QuoteMarker && marker != NoteMarker
}

func (m MarkdownWriter) block(b Block) string {
	switch b := b.(type) {
	case Blocks:
		return m.Render(b...)
	case Heading:
		return "### " + escape.Markdown(JoinNonEmpty(": ", b.Title, b.Detail)) + "\n"
	case Paragraph:
		text := b.Marker
		if b.Problem && text == "" {
			text = QuoteMarker
		}
		for _, s := range b.Text {
			text += s.markdown()
		}
		return strings.TrimRight(text, " ") + "\n"
	case Notes:
		var each Blocks
		for _, note := range b.Texts {
			each.Add(Paragraph{Marker: cmp.Or(b.Marker, NoteMarker), Text: Plain(note)})
		}
		return m.Render(each...)
	case Facts:
		var each Blocks
		for _, f := range b {
			each.Add(Paragraph{Marker: "- ", Text: Spans{Strong(f.label + ":"), {Text: " " + f.text()}}})
		}
		return m.Render(each...)
	case Grid:
		return m.table(b)
	case Collapsible:
		return b.markdown()
	}
	return ""
}

func (s Span) markdown() string {
	look := &markups[s.Markup]
	if look.isCode { // backslashes would be shown
		return look.markdown.Around(Printable(s.Text))
	}
	return look.markdown.Around(escape.Markdown(s.Text))
}

func (m MarkdownWriter) table(g Grid) string {
	if len(g.Rows) == 0 {
		return ""
	}
	g = g.folded(m.ShowAll)
	var b strings.Builder
	if g.Title != "" {
		b.WriteString(m.Render(Caption(g.Title)) + "\n")
	}
	b.WriteString(g.MarkdownHeader())
	for _, row := range g.Rows {
		b.WriteString(MarkdownRow(row))
	}
	if g.Footer != "" {
		b.WriteString("\n" + escape.Markdown(g.Footer) + "\n")
	}
	return b.String()
}

func (g *Grid) MarkdownHeader() string {
	rule := "|"
	for i := range g.Header {
		if g.isNumeric(i) {
			rule += "--:|"
		} else {
			rule += "---|"
		}
	}
	return MarkdownRow(TextCells(g.Header...)) + rule + "\n"
}

func MarkdownRow(row []Cell) string {
	line := make([]byte, 0, 256) // most rows stay on the stack
	for i := range row {
		line = append(line, "| "...)
		line = append(line, row[i].markdown()...)
		line = append(line, ' ')
	}
	return string(append(line, "|\n"...))
}

// Collapsible is a section of a comment that the reader can open. Only Markdown shows it.
type Collapsible struct {
	Title string
	Open  bool
	Body  string // Markdown
}

func (Collapsible) isBlock() {}

func (c Collapsible) markdown() string {
	tag := "<details>"
	if c.Open {
		tag = "<details open>"
	}
	return fmt.Sprintf("%s<summary>%s</summary>\n\n%s\n</details>\n", tag, escape.Mentions(html.EscapeString(Printable(c.Title))), c.Body)
}
