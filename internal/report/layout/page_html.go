package layout

import (
	"math"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report/htmlreport"
)

// AddToHTML puts blocks in their places in a section: problems first, then notes, tables and the other paragraphs.
func AddToHTML(s *htmlreport.Section, page ...Block) {
	for _, b := range page {
		switch b := b.(type) {
		case Blocks:
			AddToHTML(s, b...)
		case Paragraph:
			if text := OneLine(b.Text.String()); b.Problem {
				s.Problems = append(s.Problems, text)
			} else {
				s.Facts = append(s.Facts, text)
			}
		case Notes:
			s.Assumptions = append(s.Assumptions, b.Texts...)
		case Facts:
			s.Lead.Facts = append(s.Lead.Facts, b.HTML()...)
		case Grid:
			if len(b.Rows) > 0 {
				s.Tables = append(s.Tables, b.HTML())
			}
		}
	}
}

func (f Facts) HTML() []htmlreport.Fact {
	return grouping.Map(f, func(f fact) htmlreport.Fact { return htmlreport.Fact{Label: f.label, Text: f.text()} })
}

func (c Cell) HTML() htmlreport.Cell {
	return htmlreport.Cell{Text: c.Text, Value: c.Value, Alert: c.alert}
}

// HTML converts a grid. Shares get a bar, scaled to the largest one.
func (g *Grid) HTML() htmlreport.Table {
	t := htmlreport.Table{Title: g.Title}
	for i, title := range g.Header {
		t.Columns = append(t.Columns, htmlreport.Column{Title: title, Numeric: g.isNumeric(i)})
	}
	largest := g.largestShare()
	for _, row := range g.Rows {
		cells := make([]htmlreport.Cell, len(row))
		for i, c := range row {
			cells[i] = c.HTML()
			if c.isShare && largest > 0 {
				cells[i].Bar = int(math.Round(95 * *c.Value / largest))
			}
		}
		t.Rows = append(t.Rows, cells)
	}
	return t
}

func (g *Grid) largestShare() float64 {
	largest := 0.0
	for _, row := range g.Rows {
		for _, c := range row {
			if c.isShare {
				largest = max(largest, *c.Value)
			}
		}
	}
	return largest
}
