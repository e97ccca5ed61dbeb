package layout

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/textwrap"
)

const columnGap = 2

// grid writes a table. In a pipe a row stays on one line, so that a search finds a name together with its figures.
func (t *TextWriter) grid(g Grid) {
	if g.Title != "" {
		t.Write(Caption(g.Title))
	}
	g = g.folded(t.ShowAll)
	switch g.Overflow {
	case splitColumns:
		t.splitGrid(g)
	case NamesAbove:
		t.gridWithNamesAbove(g)
	case GroupsAbove:
		t.gridWithGroupsAbove(g)
	case FewerColumns:
		t.gridWithFewerColumns(g)
	case WrapLastColumn:
		t.gridWithWrappedColumn(g)
	}
	if g.Footer != "" {
		first, further := phrase.Facts(g.Footer)
		for _, fact := range append([]string{first}, further...) {
			t.Paragraph(Paragraph{Prefix: g.Indent, Text: Plain(fact), Wrap: WrapOnTerminal})
		}
	}
}

// textTable aligns the cells of a grid.
type textTable struct {
	*TextWriter
	g       *Grid
	columns []int // those that are written
	widths  []int
	numeric []bool
}

func (t *TextWriter) table(g *Grid, widths []int) *textTable {
	table := &textTable{TextWriter: t, g: g, widths: widths}
	for i := range g.Header {
		table.columns = append(table.columns, i)
		table.numeric = append(table.numeric, g.isNumeric(i))
	}
	return table
}

// cell escapes and paints a cell.
func (t *TextWriter) cell(c Cell) string {
	if c.alert {
		c.Style = Red
	}
	return Spaces(c.indent()) + t.span(c.Span)
}

func (c Cell) indent() int {
	if c.Indented {
		return 2
	}
	return 2 * int(c.Depth)
}

func (c Cell) width() int { return c.indent() + textwrap.Width(Printable(c.Text)) }

// padded returns the cells of a row, each filled to its width and followed by the gap.
func (t *textTable) padded(row []Cell) string {
	b := append(t.scratch[:0], t.g.Indent...)
	for _, i := range t.columns {
		text := t.cell(row[i])
		padding := max(t.widths[i]-textwrap.Width(text), 0)
		if t.numeric[i] {
			b = append(b, Spaces(padding)...)
			padding = 0
		}
		b = append(b, text...)
		b = append(b, Spaces(padding+columnGap)...)
	}
	t.scratch = b
	return string(b)
}

func (t *textTable) aligned(row []Cell) string { return strings.TrimRight(t.padded(row), " ") }

// writeHeader writes the titles of the columns. One that is wider than its column takes several lines.
func (t *textTable) writeHeader() {
	if t.g.HideHeader {
		return
	}
	titles := make([][]string, len(t.g.Header))
	height := 0
	for _, i := range t.columns {
		titles[i] = textwrap.Lines(Printable(t.g.Header[i]), t.widths[i])
		height = max(height, len(titles[i]))
	}
	for remaining := height; remaining > 0; remaining-- {
		row := make([]Cell, len(titles))
		for i, lines := range titles {
			if remaining <= len(lines) {
				row[i].Text = lines[len(lines)-remaining]
			}
		}
		t.Line(t.aligned(row))
	}
}

func (t *textTable) writeAll() {
	t.writeHeader()
	for _, row := range t.g.Rows {
		t.Line(t.aligned(row))
	}
}

// cellWidths returns the width of the widest cell in each column.
func (g *Grid) cellWidths() []int {
	widths := make([]int, len(g.Header))
	copy(widths, g.MinWidths)
	for _, row := range g.Rows {
		for i := range row {
			widths[i] = max(widths[i], row[i].width())
		}
	}
	return widths
}

// widenedForHeader returns widths that also have room for the titles, or for their longest words if they may be wrapped.
func (g *Grid) widenedForHeader(widths []int, wrap bool) []int {
	if g.HideHeader {
		return widths
	}
	widths = slices.Clone(widths)
	for i, title := range g.Header {
		parts := []string{Printable(title)}
		if wrap {
			parts = strings.Fields(parts[0])
		}
		for _, part := range parts {
			widths[i] = max(widths[i], textwrap.Width(part))
		}
	}
	return widths
}

func (g *Grid) NaturalWidths() []int { return g.widenedForHeader(g.cellWidths(), false) }

// columnWidths returns the width of each column, with titles on several lines if the table would exceed the limit.
func (g *Grid) columnWidths(limit int) []int {
	cells := g.cellWidths()
	if wide := g.widenedForHeader(cells, false); g.TotalWidth(wide) <= limit {
		return wide
	}
	return g.widenedForHeader(cells, true)
}

func (g *Grid) TotalWidth(columns []int) int {
	total := len(g.Indent) - columnGap
	for _, width := range columns {
		total += columnGap + width
	}
	return total
}

// bar is a share as a bar of a width in characters, in steps of an eighth.
func bar(share float64, width int) string {
	eighths := int(share*float64(width)*8 + 0.5)
	text := strings.Repeat("█", min(eighths/8, width))
	if rest := eighths % 8; rest > 0 && eighths/8 < width {
		text += string([]rune("▏▎▍▌▋▊▉")[rest-1])
	}
	return text
}
