package render

import (
	"cmp"
	"fmt"
	"html"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
)

// maxMarkdownBytes keeps a report within a GitHub comment, which holds 65,536 characters.
const maxMarkdownBytes = 60_000

// The markers of paragraphs that are not items of a list.
const (
	quoteMarker = "> "
	noteMarker  = "Note: "
)

// markdownWriter turns blocks into Markdown. It returns strings, so that a report can share out the size of a comment.
// Each is empty or ends in a line break.
type markdownWriter struct{ showAll bool }

func writeMarkdown(w io.Writer, o Options, page ...block) error {
	_, err := io.WriteString(w, markdownWriter{o.ShowAll}.render(page...))
	return err
}

func (m markdownWriter) render(page ...block) string { return m.fit(page, math.MaxInt, "") }

// fit renders as many blocks as fit in a number of bytes, and counts the rest in a unit.
func (m markdownWriter) fit(page blocks, room int, unit string) string {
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
		if room < 0 && !m.showAll {
			parts = append(parts, notShown(len(page)-i, unit))
			break
		}
		parts = append(parts, separator, text)
	}
	return strings.Join(parts, "")
}

func notShown(n int, unit string) string {
	return "\n" + escape.Count(n, "more "+unit) + " not shown (`--show-all`).\n"
}

// isList reports whether a block consists of list items, between which there is no empty line.
func isList(b block) bool {
	marker := ""
	switch b := b.(type) {
	case blocks:
		return !slices.ContainsFunc(b, func(part block) bool { return !isList(part) })
	case paragraph:
		marker = b.marker
	case notes:
		marker = b.marker
	}
	return marker != "" && marker != quoteMarker && marker != noteMarker
}

func (m markdownWriter) block(b block) string {
	switch b := b.(type) {
	case blocks:
		return m.render(b...)
	case heading:
		return "### " + escape.Markdown(joinNonEmpty(": ", b.title, b.detail)) + "\n"
	case paragraph:
		text := b.marker
		if b.problem && text == "" {
			text = quoteMarker
		}
		for _, s := range b.text {
			text += s.markdown()
		}
		return strings.TrimRight(text, " ") + "\n"
	case notes:
		var each blocks
		for _, note := range b.texts {
			each.add(paragraph{marker: cmp.Or(b.marker, noteMarker), text: plain(note)})
		}
		return m.render(each...)
	case facts:
		var each blocks
		for _, f := range b {
			each.add(paragraph{marker: "- ", text: spans{strong(f.label + ":"), {text: " " + f.text()}}})
		}
		return m.render(each...)
	case grid:
		return m.table(b)
	case collapsible:
		return b.markdown()
	}
	return ""
}

func (s span) markdown() string {
	look := &markups[s.markup]
	if look.isCode { // backslashes would be shown
		return look.markdown.around(printable(s.text))
	}
	return look.markdown.around(escape.Markdown(s.text))
}

func (m markdownWriter) table(g grid) string {
	if len(g.rows) == 0 {
		return ""
	}
	g = g.folded(m.showAll)
	var b strings.Builder
	if g.title != "" {
		b.WriteString(m.render(caption(g.title)) + "\n")
	}
	b.WriteString(g.markdownHeader())
	for _, row := range g.rows {
		b.WriteString(markdownRow(row))
	}
	if g.footer != "" {
		b.WriteString("\n" + escape.Markdown(g.footer) + "\n")
	}
	return b.String()
}

func (g *grid) markdownHeader() string {
	rule := "|"
	for i := range g.header {
		if g.isNumeric(i) {
			rule += "--:|"
		} else {
			rule += "---|"
		}
	}
	return markdownRow(textCells(g.header...)) + rule + "\n"
}

func markdownRow(row []gridCell) string {
	line := make([]byte, 0, 256) // most rows stay on the stack
	for i := range row {
		line = append(line, "| "...)
		line = append(line, row[i].markdown()...)
		line = append(line, ' ')
	}
	return string(append(line, "|\n"...))
}

// collapsible is a section of a comment that the reader can open. Only Markdown shows it.
type collapsible struct {
	title string
	open  bool
	body  string // Markdown
}

func (collapsible) isBlock() {}

func (c collapsible) markdown() string {
	tag := "<details>"
	if c.open {
		tag = "<details open>"
	}
	return fmt.Sprintf("%s<summary>%s</summary>\n\n%s\n</details>\n", tag, escape.Mentions(html.EscapeString(printable(c.title))), c.body)
}
