package render

import (
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
)

// leastNameWidth is the room that the first column keeps in a narrow terminal.
const leastNameWidth = 20

// gridWithFewerColumns fits a table in a known width without wrapping its header. It leaves out the spare columns, and then
// the remarks. Columns that still do not fit continue in another table.
func (t *textWriter) gridWithFewerColumns(g grid) {
	if t.Width == 0 {
		t.wholeGrid(g)
		return
	}

	for _, title := range g.spare {
		if g.totalWidth(g.naturalWidths())+g.remarkWidth() > t.Width {
			g = g.withColumns(func(i int) bool { return g.header[i] != title })
		}
	}
	g.ends = slices.Clone(g.ends)
	for i := range g.ends {
		g.ends[i].optional = true
	}

	for {
		n := g.columnsWithin(t.Width)
		t.gridWithNamesAbove(g.withColumns(func(i int) bool { return i < n }))
		if n == len(g.header) {
			return
		}
		t.write(gap{})
		g = g.withColumns(func(i int) bool { return i == 0 || i >= n })
		g.ends = nil
	}
}

// wholeGrid writes every column and remark, however wide they are.
func (t *textWriter) wholeGrid(g grid) {
	table := t.table(&g, g.naturalWidths())
	table.writeHeader()
	for i, row := range g.rows {
		var end rowEnd
		if g.ends != nil {
			end = g.ends[i]
		}
		t.rowWithEnd(table.aligned(row), end, math.MaxInt, 0)
	}
}

// remarkWidth is the room for the remarks that matter more than the spare columns.
func (g *grid) remarkWidth() (width int) {
	for _, end := range g.ends {
		if end.remark != "" && !end.optional {
			width = max(width, columnGap+textCell(end.remark).width())
		}
	}
	return width
}

// columnsWithin counts the first columns that fit in a width if long names get lines of their own, but no fewer than two.
func (g *grid) columnsWithin(width int) int {
	widths := g.naturalWidths()
	widths[0] = min(widths[0], leastNameWidth)
	for len(widths) > 2 && g.totalWidth(widths) > width {
		widths = widths[:len(widths)-1]
	}
	return len(widths)
}

// withColumns returns a copy of the grid with some of its columns.
func (g grid) withColumns(keep func(column int) bool) grid {
	var kept []int
	for i := range g.header {
		if keep(i) {
			kept = append(kept, i)
		}
	}

	g.header = grouping.Map(kept, func(i int) string { return g.header[i] })
	g.rows = grouping.Map(g.rows, func(row []gridCell) []gridCell {
		return grouping.Map(kept, func(i int) gridCell { return row[i] })
	})
	return g
}
