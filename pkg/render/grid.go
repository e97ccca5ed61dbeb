package render

import (
	"bufio"
	"fmt"
	"strconv"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
)

// grid is a table that can be written as text, Markdown or HTML. Its texts are not escaped yet.
type grid struct {
	title  string
	header []string
	rows   [][]gridCell
	footer string
}

type gridCell struct {
	text  string
	value *float64 // the number that text shows
	alert bool
}

func textCell(s string) gridCell { return gridCell{text: s} }

func numberCell(s string, value float64) gridCell { return gridCell{text: s, value: &value} }

func shareCell(share float64) gridCell { return numberCell(percent(share), share) }

func countCell(n int) gridCell { return numberCell(strconv.Itoa(n), float64(n)) }

// alertIf marks a cell that needs attention.
func (c gridCell) alertIf(alert bool) gridCell {
	c.alert = alert
	return c
}

func (g *grid) isNumeric(column int) bool {
	for _, row := range g.rows {
		if row[column].value != nil {
			return true
		}
	}
	return false
}

// maxGridRows is the number of rows that a ranking shows without --show-all.
const maxGridRows = 20

// truncated keeps the first rows of a ranking.
func (g grid) truncated(showAll bool) grid {
	if !showAll && len(g.rows) > maxGridRows {
		g.rows, g.footer = g.rows[:maxGridRows], fmt.Sprintf("... %d more (--show-all)", len(g.rows)-maxGridRows)
	}
	return g
}

func (t *simulationWriter) grid(g grid) {
	out := plainTable("", "  ")
	var header table.Row
	var configs []table.ColumnConfig
	for i, title := range g.header {
		header = append(header, printable(title))
		if g.isNumeric(i) {
			configs = append(configs, table.ColumnConfig{Number: i + 1, Align: text.AlignRight, AlignHeader: text.AlignRight})
		}
	}
	out.AppendHeader(header)
	out.SetColumnConfigs(configs)
	for _, cells := range g.rows {
		row := make(table.Row, len(cells))
		for i, c := range cells {
			row[i] = printable(c.text)
			if c.alert {
				row[i] = t.paint(printable(c.text), red)
			}
		}
		out.AppendRow(row)
	}
	if g.title != "" {
		t.printf("\n%s\n", t.paint(printable(g.title), bold))
	}
	t.render(out)
	if g.footer != "" {
		t.printf("%s\n", g.footer)
	}
}

// render writes a table without trailing spaces.
func (t *simulationWriter) render(out table.Writer) {
	for line := range strings.SplitSeq(out.Render(), "\n") {
		t.printf("%s\n", strings.TrimRight(line, " "))
	}
}

func markdownGrid(b *bufio.Writer, g grid) {
	if g.title != "" {
		fmt.Fprintf(b, "\n**%s**\n", escapeMarkdown(g.title))
	}
	fmt.Fprint(b, "\n|")
	rule := "|"
	for i, title := range g.header {
		fmt.Fprintf(b, " %s |", escapeMarkdown(title))
		if g.isNumeric(i) {
			rule += "--:|"
		} else {
			rule += "---|"
		}
	}
	fmt.Fprintf(b, "\n%s\n", rule)
	for _, row := range g.rows {
		fmt.Fprint(b, "|")
		for _, c := range row {
			fmt.Fprintf(b, " %s |", escapeMarkdown(c.text))
		}
		fmt.Fprintln(b)
	}
	if g.footer != "" {
		fmt.Fprintf(b, "\n%s\n", g.footer)
	}
}
