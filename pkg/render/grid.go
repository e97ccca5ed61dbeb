package render

import (
	"fmt"
	"math"
	"strconv"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// grid is a table. One without rows is not shown in Markdown and HTML.
type grid struct {
	title  string
	header []string
	rows   [][]gridCell
	footer string

	// Text and Markdown show about limit rows unless that is 0, and count the others in a unit such as "hosts". HTML has
	// all rows and folds them in the browser.
	limit int
	unit  string

	// The other fields apply only to text.
	indent     string
	hideHeader bool
	minWidths  []int // of the first columns
	overflow   overflow
	spare      []string // with fewerColumns: the titles of the columns to leave out, in that order
	ends       []rowEnd // one for each row, or nil
}

// overflow is what text does with a table that is too wide.
type overflow uint8

const (
	splitColumns   overflow = iota // wrap the header, shorten zones, and continue in another table
	namesAbove                     // give a long first cell a line of its own
	groupsAbove                    // write the first cell once, above the rows that share it
	wrapLastColumn                 // wrap the last cell within its column
	fewerColumns                   // leave out spare columns and remarks, and never wrap the header
)

// rowEnd follows the cells of a row: a remark, or else a bar on a terminal that has room for one.
type rowEnd struct {
	remark   string
	optional bool // the remark is left out if it does not fit; otherwise it goes below the row
	bar      float64
}

type gridCell struct {
	span
	value    *float64 // the number that the text shows
	depth    uint8    // in a tree
	indented bool     // in text, below the title in the header
	numeric  bool
	isShare  bool
	isZone   bool // its region may be left out to save room
	alert    bool
}

func textCell(s string) gridCell { return gridCell{span: span{text: s}} }

func textCells(texts ...string) []gridCell {
	cells := make([]gridCell, len(texts))
	for i, text := range texts {
		cells[i].text = text
	}
	return cells
}

// figureCell is aligned like a number, but has no value to sort by.
func figureCell(s string) gridCell { return gridCell{span: span{text: s}, numeric: true} }

func numberCell(s string, value float64) gridCell {
	c := figureCell(s)
	c.value = &value
	return c
}

func shareCell(share float64) gridCell {
	c := numberCell(phrase.PercentColumn(share), share)
	c.isShare = true
	return c
}

func changeCell(delta float64) gridCell { return numberCell(signed(delta), delta) }

func countCell(n int) gridCell { return numberCell(strconv.Itoa(n), float64(n)) }

// alertIf marks a cell that needs attention.
func (c gridCell) alertIf(alert bool) gridCell {
	c.alert = alert
	return c
}

// columnsOf gives a grid one row per item and returns a function that appends a column.
func columnsOf[T any](g *grid, items []T) func(title string, cell func(*T) gridCell) {
	const usualColumns = 4
	g.rows = make([][]gridCell, len(items))
	for i := range g.rows {
		g.rows[i] = make([]gridCell, 0, usualColumns)
	}
	return func(title string, cell func(*T) gridCell) {
		g.header = append(g.header, title)
		for i := range items {
			g.rows[i] = append(g.rows[i], cell(&items[i]))
		}
	}
}

func (g *grid) isNumeric(column int) bool {
	for _, row := range g.rows {
		if row[column].numeric {
			return true
		}
	}
	return false
}

// maxGridRows is the number of rows that a ranking shows without --show-all.
const maxGridRows = 20

// ranking returns a grid that is folded after its first rows.
func (g grid) ranking() grid {
	g.limit = maxGridRows
	return g
}

// folded returns the grid with a footer in place of the rows beyond its limit.
func (g grid) folded(showAll bool) grid {
	if shown := shownOf(len(g.rows), g.limit, showAll); shown < len(g.rows) {
		g.footer = fmt.Sprintf("... %d more (--show-all)", len(g.rows)-shown)
		if g.unit != "" {
			g.footer = andMore(len(g.rows)-shown, g.unit)
		}
		g.rows = g.rows[:shown]
	}
	return g
}

// signed is a difference of shares in percentage points: two decimals, more for one that is smaller.
func signed(delta float64) string {
	switch abs := math.Abs(delta); {
	case abs < 1e-12:
		return "0"
	case abs < 0.00005:
		return fmt.Sprintf("%+.2g", delta*100)
	default:
		return fmt.Sprintf("%+.2f", delta*100)
	}
}
