package layout

import (
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// leastNameWidth is the room that the first column keeps in a narrow terminal.
const leastNameWidth = 20

// gridWithFewerColumns fits a table in a known width without wrapping its header. It leaves out the spare columns, and then
// the remarks. Columns that still do not fit continue in another table.
func (t *TextWriter) gridWithFewerColumns(g Grid) {
	if t.Width == 0 {
		t.wholeGrid(g)
		return
	}

	for _, title := range g.Spare {
		if g.TotalWidth(g.NaturalWidths())+g.remarkWidth() > t.Width {
			g = g.withColumns(func(i int) bool { return g.Header[i] != title })
		}
	}
	g.Ends = slices.Clone(g.Ends)
	for i := range g.Ends {
		g.Ends[i].Optional = true
	}

	for {
		n := g.columnsWithin(t.Width)
		t.gridWithNamesAbove(g.withColumns(func(i int) bool { return i < n }))
		if n == len(g.Header) {
			return
		}
		t.Write(Gap{})
		g = g.withColumns(func(i int) bool { return i == 0 || i >= n })
		g.Ends = nil
	}
}

// wholeGrid writes every column and remark, however wide they are.
func (t *TextWriter) wholeGrid(g Grid) {
	table := t.table(&g, g.NaturalWidths())
	table.writeHeader()
	for i, row := range g.Rows {
		var end RowEnd
		if g.Ends != nil {
			end = g.Ends[i]
		}
		t.rowWithEnd(table.aligned(row), end, math.MaxInt, 0)
	}
}

// remarkWidth is the room for the remarks that matter more than the spare columns.
func (g *Grid) remarkWidth() (width int) {
	for _, end := range g.Ends {
		if end.Remark != "" && !end.Optional {
			width = max(width, columnGap+TextCell(end.Remark).width())
		}
	}
	return width
}

// columnsWithin counts the first columns that fit in a width if long names get lines of their own, but no fewer than two.
func (g *Grid) columnsWithin(width int) int {
	widths := g.NaturalWidths()
	widths[0] = min(widths[0], leastNameWidth)
	for len(widths) > 2 && g.TotalWidth(widths) > width {
		widths = widths[:len(widths)-1]
	}
	return len(widths)
}

// withColumns returns a copy of the grid with some of its columns.
func (g Grid) withColumns(keep func(column int) bool) Grid {
	var kept []int
	for i := range g.Header {
		if keep(i) {
			kept = append(kept, i)
		}
	}

	g.Header = grouping.Map(kept, func(i int) string { return g.Header[i] })
	g.Rows = grouping.Map(g.Rows, func(row []Cell) []Cell {
		return grouping.Map(kept, func(i int) Cell { return row[i] })
	})
	return g
}
