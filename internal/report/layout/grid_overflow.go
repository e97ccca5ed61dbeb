package layout

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/textwrap"
)

const barWidth = 10

// splitGrid continues the columns that exceed a known width in another table, which repeats the first column.
func (t *TextWriter) splitGrid(g Grid) {
	g = g.withShortZones(t.tableWidth())
	widths := g.columnWidths(t.tableWidth())
	if t.Width > 0 && g.TotalWidth(widths) > t.Width && slices.Max(widths) > t.Width/2 {
		t.records(g)
		return
	}
	table := t.table(&g, widths)
	table.columns = []int{0}
	used := g.TotalWidth(widths[:1])
	for i := 1; i < len(widths); i++ {
		if t.Width > 0 && len(table.columns) > 1 && used+columnGap+widths[i] > t.Width {
			table.writeAll()
			t.Write(Gap{})
			table.columns = []int{0}
			used = g.TotalWidth(widths[:1])
		}
		table.columns = append(table.columns, i)
		used += columnGap + widths[i]
	}
	table.writeAll()
}

// records writes each row as its first cell, followed by the other cells with their titles.
func (t *TextWriter) records(g Grid) {
	for _, row := range g.Rows {
		var fields []string
		for i, c := range row[1:] {
			fields = append(fields, Labelled(g.Header[1+i], c.Text))
		}
		t.Line(g.Indent + t.cell(row[0]))
		t.Paragraph(Paragraph{Prefix: g.Indent + "  ", Text: Plain(JoinNonEmpty(", ", fields...)), Wrap: WrapAlways})
	}
}

// gridWithNamesAbove gives a name that does not fit in a known width a line of its own, above its row.
func (t *TextWriter) gridWithNamesAbove(g Grid) {
	widths := g.NaturalWidths()
	if t.Width > 0 && g.TotalWidth(widths)-widths[0]+min(widths[0], leastNameWidth) > t.Width {
		widths = g.widenedForHeader(g.cellWidths(), true)
	}
	room := t.tableWidth() - g.TotalWidth(widths) + widths[0]

	nameOf := func(row []Cell) (name Cell, above bool) {
		name = row[0]
		if name.IsZone && name.width() > room {
			name.Text = WithoutRepeatedRegion(name.Text)
		}
		return name, t.Width > 0 && name.width() > max(room, leastNameWidth)
	}

	widths[0] = textwrap.Width(g.Header[0])
	for _, row := range g.Rows {
		if name, above := nameOf(row); !above {
			widths[0] = max(widths[0], name.width())
		}
	}
	spare := room - widths[0] - columnGap
	omitsAll := slices.ContainsFunc(g.Ends, func(end RowEnd) bool { return end.AllOrNone && textwrap.Width(end.Remark) > spare })

	table := t.table(&g, widths)
	table.writeHeader()
	cells := make([]Cell, len(g.Header))
	for i, row := range g.Rows {
		name, above := nameOf(row)
		copy(cells, row)
		cells[0] = name
		if above {
			t.Line(g.Indent + t.cell(name))
			cells[0] = Cell{}
		}

		var end RowEnd
		if g.Ends != nil {
			end = g.Ends[i]
		}
		if end.AllOrNone && omitsAll {
			end.Remark = ""
		}
		t.rowWithEnd(table.aligned(cells), end, spare, name.Depth)
	}
}

// rowWithEnd writes a row that has spare columns after it.
func (t *TextWriter) rowWithEnd(row string, end RowEnd, spare int, depth uint8) {
	remark := Cell{Span: Span{Text: end.Remark, Style: Dim}}
	tooWideAnyway := t.Width == 0 && spare < -columnGap
	switch {
	case end.Remark != "" && (remark.width() <= spare || tooWideAnyway):
		t.Line(row + Spaces(columnGap) + t.cell(remark))
	case end.Remark != "" && !end.Optional:
		remark.Depth = depth + 1
		t.Line(row)
		t.Line(t.cell(remark))
	case end.Bar > 0 && t.Terminal && spare >= barWidth:
		t.Line(JoinNonEmpty(Spaces(columnGap), row, t.span(Span{Text: bar(end.Bar, barWidth), Style: Cyan})))
	default:
		t.Line(row)
	}
}

// gridWithGroupsAbove turns the first column into lines above the rows, if the table exceeds a known width.
func (t *TextWriter) gridWithGroupsAbove(g Grid) {
	table := t.table(&g, g.NaturalWidths())
	if t.Width == 0 || g.TotalWidth(table.widths) <= t.Width {
		table.writeAll()
		return
	}
	indent := g.Indent
	g.Indent += "  "
	table.columns = table.columns[1:]
	table.writeHeader()
	for i, row := range g.Rows {
		if i == 0 || row[0].Text != g.Rows[i-1][0].Text {
			t.Line(indent + t.cell(row[0]))
		}
		t.Line(table.aligned(row))
	}
}

// gridWithWrappedColumn wraps the last cell within its column, or below the row if the column is too narrow to read.
func (t *TextWriter) gridWithWrappedColumn(g Grid) {
	const leastRoom = 30
	table := t.table(&g, g.NaturalWidths())
	if t.Width == 0 {
		table.writeAll()
		return
	}
	table.writeHeader()
	last := len(g.Header) - 1
	table.columns = table.columns[:last]
	room := t.Width - g.TotalWidth(table.widths[:last]) - columnGap
	for _, row := range g.Rows {
		start, text := table.padded(row), t.cell(row[last])
		if room < leastRoom && row[last].width() > room && strings.Contains(text, " ") {
			t.Line(strings.TrimRight(start, " "))
			start = "    "
		}
		t.Wrapped(start, text, 0, t.Width)
	}
}

// withShortZones returns a grid in which "us-east-1/us-east-1a" is "us-east-1a", if it would otherwise exceed the limit.
func (g Grid) withShortZones(limit int) Grid {
	if g.TotalWidth(g.columnWidths(limit)) <= limit {
		return g
	}
	g.Header = slices.Clone(g.Header)
	g.Rows = slices.Clone(g.Rows)
	for i, title := range g.Header {
		g.Header[i] = WithoutRepeatedRegion(title)
	}
	for i, row := range g.Rows {
		g.Rows[i] = slices.Clone(row)
		for j := range row {
			g.Rows[i][j].Text = WithoutRepeatedRegion(row[j].Text)
		}
	}
	return g
}

func WithoutRepeatedRegion(s string) string {
	words := strings.Split(s, " ")
	for i, word := range words {
		region, zone, _ := strings.Cut(word, "/")
		extendsRegion := region != "" && len(zone) > len(region) && strings.HasPrefix(zone, region)
		if extendsRegion && !strings.ContainsAny(zone, ".:") {
			words[i] = zone
		}
	}
	return strings.Join(words, " ")
}
