package layout

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
)

// Grid is a table. One without rows is not shown in Markdown and HTML.
type Grid struct {
	Title  string
	Header []string
	Rows   [][]Cell
	Footer string

	// Text and Markdown show about limit rows unless that is 0, and count the others in a unit such as "hosts". HTML has
	// all rows and folds them in the browser.
	Limit int
	Unit  string

	// The other fields apply only to text.
	Indent     string
	HideHeader bool
	MinWidths  []int // of the first columns
	Overflow   overflow
	Spare      []string // with FewerColumns: the titles of the columns to leave out, in that order
	Ends       []RowEnd // one for each row, or nil
}

// overflow is what text does with a table that is too wide.
type overflow uint8

const (
	splitColumns   overflow = iota // wrap the header, shorten zones, and continue in another table
	NamesAbove                     // give a long first cell a line of its own
	GroupsAbove                    // write the first cell once, above the rows that share it
	WrapLastColumn                 // wrap the last cell within its column
	FewerColumns                   // leave out spare columns and remarks, and never wrap the header
)

// RowEnd follows the cells of a row: a remark, or else a bar on a terminal that has room for one.
type RowEnd struct {
	Remark   string
	Optional bool // the remark is left out if it does not fit; otherwise it goes below the row
	// AllOrNone marks optional remarks that are left out together, because the lack of one would read as its opposite.
	AllOrNone bool
	Bar       float64
}

type Cell struct {
	Span
	Value    *float64 // the number that the text shows
	Depth    uint8    // in a tree
	Indented bool     // in text, below the title in the header
	numeric  bool
	isShare  bool
	IsZone   bool // its region may be left out to save room
	alert    bool
}

func TextCell(s string) Cell { return Cell{Span: Span{Text: s}} }

func TextCells(texts ...string) []Cell {
	cells := make([]Cell, len(texts))
	for i, text := range texts {
		cells[i].Text = text
	}
	return cells
}

// FigureCell is aligned like a number, but has no value to sort by.
func FigureCell(s string) Cell { return Cell{Span: Span{Text: s}, numeric: true} }

func NumberCell(s string, value float64) Cell {
	c := FigureCell(s)
	c.Value = &value
	return c
}

func ShareCell(share float64) Cell {
	c := NumberCell(phrase.PercentColumn(share), share)
	c.isShare = true
	return c
}

func ChangeCell(delta float64) Cell { return NumberCell(Signed(delta), delta) }

func CountCell(n int) Cell { return NumberCell(strconv.Itoa(n), float64(n)) }

// AlertIf marks a cell that needs attention.
func (c Cell) AlertIf(alert bool) Cell {
	c.alert = alert
	return c
}

// ColumnsOf gives a grid one row per item and returns a function that appends a column.
func ColumnsOf[T any](g *Grid, items []T) func(title string, cell func(*T) Cell) {
	const usualColumns = 4
	g.Rows = make([][]Cell, len(items))
	for i := range g.Rows {
		g.Rows[i] = make([]Cell, 0, usualColumns)
	}
	return func(title string, cell func(*T) Cell) {
		g.Header = append(g.Header, title)
		for i := range items {
			g.Rows[i] = append(g.Rows[i], cell(&items[i]))
		}
	}
}

func (g *Grid) isNumeric(column int) bool {
	for _, row := range g.Rows {
		if row[column].numeric {
			return true
		}
	}
	return false
}

// maxGridRows is the number of rows that a ranking shows without --show-all.
const maxGridRows = 20

// Ranking returns a grid that is folded after its first rows.
func (g Grid) Ranking() Grid {
	g.Limit = maxGridRows
	return g
}

// folded returns the grid with a footer in place of the rows beyond its limit.
func (g Grid) folded(showAll bool) Grid {
	if shown := ShownOf(len(g.Rows), g.Limit, showAll); shown < len(g.Rows) {
		g.Footer = fmt.Sprintf("... %d more (--show-all)", len(g.Rows)-shown)
		if g.Unit != "" {
			g.Footer = AndMore(len(g.Rows)-shown, g.Unit)
		}
		g.Rows = g.Rows[:shown]
	}
	return g
}

// Signed is a difference of shares in percentage points: two decimals, more for one that is smaller.
func Signed(delta float64) string {
	switch abs := math.Abs(delta); {
	case abs < 1e-12:
		return "0"
	case abs < 0.00005:
		decimals := 1 - int(math.Floor(math.Log10(abs*100))) // for two significant digits
		return strings.TrimRight(fmt.Sprintf("%+.*f", decimals, delta*100), "0")
	default:
		return fmt.Sprintf("%+.2f", delta*100)
	}
}
