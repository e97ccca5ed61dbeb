package render

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/textwrap"
)

const barWidth = 10

// splitGrid continues the columns that exceed a known width in another table, which repeats the first column.
func (t *textWriter) splitGrid(g grid) {
	g = g.withShortZones(t.tableWidth())
	widths := g.columnWidths(t.tableWidth())
	if t.Width > 0 && g.totalWidth(widths) > t.Width && slices.Max(widths) > t.Width/2 {
		t.records(g)
		return
	}
	table := t.table(&g, widths)
	table.columns = []int{0}
	used := g.totalWidth(widths[:1])
	for i := 1; i < len(widths); i++ {
		if t.Width > 0 && len(table.columns) > 1 && used+columnGap+widths[i] > t.Width {
			table.writeAll()
			t.write(gap{})
			table.columns = []int{0}
			used = g.totalWidth(widths[:1])
		}
		table.columns = append(table.columns, i)
		used += columnGap + widths[i]
	}
	table.writeAll()
}

// records writes each row as its first cell, followed by the other cells with their titles.
func (t *textWriter) records(g grid) {
	for _, row := range g.rows {
		var fields []string
		for i, c := range row[1:] {
			fields = append(fields, labelled(g.header[1+i], c.text))
		}
		t.line(g.indent + t.cell(row[0]))
		t.paragraph(paragraph{prefix: g.indent + "  ", text: plain(joinNonEmpty(", ", fields...)), wrap: wrapAlways})
	}
}

// gridWithNamesAbove gives a name that does not fit in a known width a line of its own, above its row.
func (t *textWriter) gridWithNamesAbove(g grid) {
	widths := g.naturalWidths()
	if t.Width > 0 && g.totalWidth(widths)-widths[0]+min(widths[0], leastNameWidth) > t.Width {
		widths = g.widenedForHeader(g.cellWidths(), true)
	}
	room := t.tableWidth() - g.totalWidth(widths) + widths[0]

	nameOf := func(row []gridCell) (name gridCell, above bool) {
		name = row[0]
		if name.isZone && name.width() > room {
			name.text = withoutRepeatedRegion(name.text)
		}
		return name, t.Width > 0 && name.width() > max(room, leastNameWidth)
	}

	widths[0] = textwrap.Width(g.header[0])
	for _, row := range g.rows {
		if name, above := nameOf(row); !above {
			widths[0] = max(widths[0], name.width())
		}
	}
	spare := room - widths[0] - columnGap

	table := t.table(&g, widths)
	table.writeHeader()
	cells := make([]gridCell, len(g.header))
	for i, row := range g.rows {
		name, above := nameOf(row)
		copy(cells, row)
		cells[0] = name
		if above {
			t.line(g.indent + t.cell(name))
			cells[0] = gridCell{}
		}

		var end rowEnd
		if g.ends != nil {
			end = g.ends[i]
		}
		t.rowWithEnd(table.aligned(cells), end, spare, name.depth)
	}
}

// rowWithEnd writes a row that has spare columns after it.
func (t *textWriter) rowWithEnd(row string, end rowEnd, spare int, depth uint8) {
	remark := gridCell{span: span{text: end.remark, style: dim}}
	tooWideAnyway := t.Width == 0 && spare < -columnGap
	switch {
	case end.remark != "" && (remark.width() <= spare || tooWideAnyway):
		t.line(row + spaces(columnGap) + t.cell(remark))
	case end.remark != "" && !end.optional:
		remark.depth = depth + 1
		t.line(row)
		t.line(t.cell(remark))
	case end.bar > 0 && t.Terminal && spare >= barWidth:
		t.line(joinNonEmpty(spaces(columnGap), row, t.span(span{text: bar(end.bar, barWidth), style: cyan})))
	default:
		t.line(row)
	}
}

// gridWithGroupsAbove turns the first column into lines above the rows, if the table exceeds a known width.
func (t *textWriter) gridWithGroupsAbove(g grid) {
	table := t.table(&g, g.naturalWidths())
	if t.Width == 0 || g.totalWidth(table.widths) <= t.Width {
		table.writeAll()
		return
	}
	indent := g.indent
	g.indent += "  "
	table.columns = table.columns[1:]
	table.writeHeader()
	for i, row := range g.rows {
		if i == 0 || row[0].text != g.rows[i-1][0].text {
			t.line(indent + t.cell(row[0]))
		}
		t.line(table.aligned(row))
	}
}

// gridWithWrappedColumn wraps the last cell within its column, or below the row if the column is too narrow to read.
func (t *textWriter) gridWithWrappedColumn(g grid) {
	const leastRoom = 30
	table := t.table(&g, g.naturalWidths())
	if t.Width == 0 {
		table.writeAll()
		return
	}
	table.writeHeader()
	last := len(g.header) - 1
	table.columns = table.columns[:last]
	room := t.Width - g.totalWidth(table.widths[:last]) - columnGap
	for _, row := range g.rows {
		start, text := table.padded(row), t.cell(row[last])
		if room < leastRoom && row[last].width() > room && strings.Contains(text, " ") {
			t.line(strings.TrimRight(start, " "))
			start = "    "
		}
		t.wrapped(start, text, 0, t.Width)
	}
}

// withShortZones returns a grid in which "us-east-1/us-east-1a" is "us-east-1a", if it would otherwise exceed the limit.
func (g grid) withShortZones(limit int) grid {
	if g.totalWidth(g.columnWidths(limit)) <= limit {
		return g
	}
	g.header = slices.Clone(g.header)
	g.rows = slices.Clone(g.rows)
	for i, title := range g.header {
		g.header[i] = withoutRepeatedRegion(title)
	}
	for i, row := range g.rows {
		g.rows[i] = slices.Clone(row)
		for j := range row {
			g.rows[i][j].text = withoutRepeatedRegion(row[j].text)
		}
	}
	return g
}

func withoutRepeatedRegion(s string) string {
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
