package render

import (
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
)

const columnGap = 2

// grid writes a table. If it is too wide, its headings are wrapped and its zones shortened. In a pipe a row stays on one line.
func (t *simulationWriter) grid(g grid) {
	if g.title != "" {
		t.printf("\n%s\n", t.paint(printable(g.title), bold))
	}
	g = g.withShortZones(t.tableWidth())
	widths := g.columnWidths(t.tableWidth())
	if t.width > 0 && totalWidth(widths) > t.width && slices.Max(widths) > t.width/2 {
		t.records(g)
	} else {
		t.splitGrid(g, widths)
	}
	if g.footer != "" {
		t.printf("%s\n", g.footer)
	}
}

// records writes each row as its first cell, followed by the other cells with their headings.
func (t *simulationWriter) records(g grid) {
	for _, row := range g.rows {
		var fields []string
		for i, c := range row[1:] {
			fields = append(fields, labelled(g.header[1+i], c.text))
		}
		t.printf("%s\n", printable(row[0].text))
		t.wrapped("  ", printable(joinNonEmpty(", ", fields...)))
	}
}

// splitGrid continues the columns that exceed a known width in another table, which repeats the first column.
func (t *simulationWriter) splitGrid(g grid, widths []int) {
	columns, used := []int{0}, widths[0]
	for i := 1; i < len(widths); i++ {
		if t.width > 0 && len(columns) > 1 && used+columnGap+widths[i] > t.width {
			t.gridColumns(g, columns, widths)
			t.printf("\n")
			columns, used = []int{0}, widths[0]
		}
		columns, used = append(columns, i), used+columnGap+widths[i]
	}
	t.gridColumns(g, columns, widths)
}

// columnWidths returns the width of each column, with headings on several lines if the table would exceed the limit.
func (g *grid) columnWidths(limit int) []int {
	wide, narrow := make([]int, len(g.header)), make([]int, len(g.header))
	for i, title := range g.header {
		for _, row := range g.rows {
			narrow[i] = max(narrow[i], displayWidth(printable(row[i].text)))
		}
		wide[i] = max(narrow[i], displayWidth(printable(title)))
		for word := range strings.FieldsSeq(printable(title)) {
			narrow[i] = max(narrow[i], displayWidth(word))
		}
	}
	if totalWidth(wide) <= limit {
		return wide
	}
	return narrow
}

func totalWidth(columns []int) int {
	total := -columnGap
	for _, width := range columns {
		total += columnGap + width
	}
	return total
}

func (t *simulationWriter) gridColumns(g grid, columns, widths []int) {
	out := plainTable("", strings.Repeat(" ", columnGap))
	var header table.Row
	var configs []table.ColumnConfig
	for at, i := range columns {
		header = append(header, strings.Join(wrapWords(printable(g.header[i]), widths[i]), "\n"))
		config := table.ColumnConfig{Number: at + 1, VAlignHeader: text.VAlignBottom}
		if g.isNumeric(i) {
			config.Align, config.AlignHeader = text.AlignRight, text.AlignRight
		}
		configs = append(configs, config)
	}
	out.AppendHeader(header)
	out.SetColumnConfigs(configs)
	for _, cells := range g.rows {
		var row table.Row
		for _, i := range columns {
			cell := printable(cells[i].text)
			if cells[i].alert {
				cell = t.paint(cell, red)
			}
			row = append(row, cell)
		}
		out.AppendRow(row)
	}
	for _, line := range tableLines(out) {
		t.printf("%s\n", line)
	}
}

// plainTable is a table without lines; left and right stand beside each cell.
func plainTable(left, right string) table.Writer {
	out := table.NewWriter()
	style := table.StyleDefault
	style.Options = table.OptionsNoBordersAndSeparators
	style.Box.PaddingLeft, style.Box.PaddingRight = left, right
	style.Format.Header = text.FormatDefault
	out.SetStyle(style)
	return out
}

// tableLines renders a table without trailing spaces.
func tableLines(out table.Writer) []string {
	lines := strings.Split(out.Render(), "\n")
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	return lines
}

// withShortZones returns a grid in which "us-east-1/us-east-1a" is "us-east-1a", if it would otherwise exceed the limit.
func (g grid) withShortZones(limit int) grid {
	if totalWidth(g.columnWidths(limit)) <= limit {
		return g
	}
	g.header, g.rows = slices.Clone(g.header), slices.Clone(g.rows)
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

func (g grid) fits(limit int) bool {
	g = g.withShortZones(limit)
	return totalWidth(g.columnWidths(limit)) <= limit
}

func withoutRepeatedRegion(s string) string {
	words := strings.Split(s, " ")
	for i, word := range words {
		if region, zone, _ := strings.Cut(word, "/"); region != "" && len(zone) > len(region) && strings.HasPrefix(zone, region) && !strings.ContainsAny(zone, ".:") {
			words[i] = zone
		}
	}
	return strings.Join(words, " ")
}
