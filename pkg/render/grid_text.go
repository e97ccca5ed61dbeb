package render

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/textwrap"
)

const columnGap = 2

// grid writes a table. In a pipe a row stays on one line, so that a search finds a name together with its figures.
func (t *textWriter) grid(g grid) {
	if g.title != "" {
		t.write(caption(g.title))
	}
	g = g.folded(t.ShowAll)
	switch g.overflow {
	case splitColumns:
		t.splitGrid(g)
	case namesAbove:
		t.gridWithNamesAbove(g)
	case groupsAbove:
		t.gridWithGroupsAbove(g)
	case fewerColumns:
		t.gridWithFewerColumns(g)
	case wrapLastColumn:
		t.gridWithWrappedColumn(g)
	}
	if g.footer != "" {
		t.paragraph(paragraph{prefix: g.indent, text: plain(g.footer), wrap: wrapOnTerminal})
	}
}

// textTable aligns the cells of a grid.
type textTable struct {
	*textWriter
	g       *grid
	columns []int // those that are written
	widths  []int
	numeric []bool
}

func (t *textWriter) table(g *grid, widths []int) *textTable {
	table := &textTable{textWriter: t, g: g, widths: widths}
	for i := range g.header {
		table.columns = append(table.columns, i)
		table.numeric = append(table.numeric, g.isNumeric(i))
	}
	return table
}

// cell escapes and paints a cell.
func (t *textWriter) cell(c gridCell) string {
	if c.alert {
		c.style = red
	}
	return spaces(c.indent()) + t.span(c.span)
}

func (c gridCell) indent() int {
	if c.indented {
		return 2
	}
	return 2 * int(c.depth)
}

func (c gridCell) width() int { return c.indent() + textwrap.Width(printable(c.text)) }

// padded returns the cells of a row, each filled to its width and followed by the gap.
func (t *textTable) padded(row []gridCell) string {
	b := append(t.scratch[:0], t.g.indent...)
	for _, i := range t.columns {
		text := t.cell(row[i])
		padding := max(t.widths[i]-textwrap.Width(text), 0)
		if t.numeric[i] {
			b = append(b, spaces(padding)...)
			padding = 0
		}
		b = append(b, text...)
		b = append(b, spaces(padding+columnGap)...)
	}
	t.scratch = b
	return string(b)
}

func (t *textTable) aligned(row []gridCell) string { return strings.TrimRight(t.padded(row), " ") }

// writeHeader writes the titles of the columns. One that is wider than its column takes several lines.
func (t *textTable) writeHeader() {
	if t.g.hideHeader {
		return
	}
	titles := make([][]string, len(t.g.header))
	height := 0
	for _, i := range t.columns {
		titles[i] = textwrap.Lines(printable(t.g.header[i]), t.widths[i])
		height = max(height, len(titles[i]))
	}
	for remaining := height; remaining > 0; remaining-- {
		row := make([]gridCell, len(titles))
		for i, lines := range titles {
			if remaining <= len(lines) {
				row[i].text = lines[len(lines)-remaining]
			}
		}
		t.line(t.aligned(row))
	}
}

func (t *textTable) writeAll() {
	t.writeHeader()
	for _, row := range t.g.rows {
		t.line(t.aligned(row))
	}
}

// cellWidths returns the width of the widest cell in each column.
func (g *grid) cellWidths() []int {
	widths := make([]int, len(g.header))
	copy(widths, g.minWidths)
	for _, row := range g.rows {
		for i := range row {
			widths[i] = max(widths[i], row[i].width())
		}
	}
	return widths
}

// widenedForHeader returns widths that also have room for the titles, or for their longest words if they may be wrapped.
func (g *grid) widenedForHeader(widths []int, wrap bool) []int {
	if g.hideHeader {
		return widths
	}
	widths = slices.Clone(widths)
	for i, title := range g.header {
		parts := []string{printable(title)}
		if wrap {
			parts = strings.Fields(parts[0])
		}
		for _, part := range parts {
			widths[i] = max(widths[i], textwrap.Width(part))
		}
	}
	return widths
}

func (g *grid) naturalWidths() []int { return g.widenedForHeader(g.cellWidths(), false) }

// columnWidths returns the width of each column, with titles on several lines if the table would exceed the limit.
func (g *grid) columnWidths(limit int) []int {
	cells := g.cellWidths()
	if wide := g.widenedForHeader(cells, false); g.totalWidth(wide) <= limit {
		return wide
	}
	return g.widenedForHeader(cells, true)
}

func (g *grid) totalWidth(columns []int) int {
	total := len(g.indent) - columnGap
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
