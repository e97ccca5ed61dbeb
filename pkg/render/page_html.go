package render

import (
	"math"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/view/htmlreport"
)

// addToHTML puts blocks in their places in a section: problems first, then notes, tables and the other paragraphs.
func addToHTML(s *htmlreport.Section, page ...block) {
	for _, b := range page {
		switch b := b.(type) {
		case blocks:
			addToHTML(s, b...)
		case paragraph:
			if text := oneLine(b.text.String()); b.problem {
				s.Problems = append(s.Problems, text)
			} else {
				s.Facts = append(s.Facts, text)
			}
		case notes:
			s.Assumptions = append(s.Assumptions, b.texts...)
		case facts:
			s.Lead.Facts = append(s.Lead.Facts, b.html()...)
		case grid:
			if len(b.rows) > 0 {
				s.Tables = append(s.Tables, b.html())
			}
		}
	}
}

func (f facts) html() []htmlreport.Fact {
	return grouping.Map(f, func(f fact) htmlreport.Fact { return htmlreport.Fact{Label: f.label, Text: f.text()} })
}

func (c gridCell) html() htmlreport.Cell {
	return htmlreport.Cell{Text: c.text, Value: c.value, Alert: c.alert}
}

// html converts a grid. Shares get a bar, scaled to the largest one.
func (g *grid) html() htmlreport.Table {
	t := htmlreport.Table{Title: g.title}
	for i, title := range g.header {
		t.Columns = append(t.Columns, htmlreport.Column{Title: title, Numeric: g.isNumeric(i)})
	}
	largest := g.largestShare()
	for _, row := range g.rows {
		cells := make([]htmlreport.Cell, len(row))
		for i, c := range row {
			cells[i] = c.html()
			if c.isShare && largest > 0 {
				cells[i].Bar = int(math.Round(95 * *c.value / largest))
			}
		}
		t.Rows = append(t.Rows, cells)
	}
	return t
}

func (g *grid) largestShare() float64 {
	largest := 0.0
	for _, row := range g.rows {
		for _, c := range row {
			if c.isShare {
				largest = max(largest, *c.value)
			}
		}
	}
	return largest
}
