// Package htmlreport writes a report as one self-contained HTML page. The caller supplies every number; the page's
// script only sorts, filters and switches between parts that are already there.
package htmlreport

import (
	"bufio"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html/template"
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
)

// Page is a whole report. All strings in it are plain text.
type Page struct {
	Title, Subtitle string
	Version         string // of edsctl
	Incomplete      Lead   // what the run did not read; it comes first
	Lead            Lead
	Lists           []List
	Notes           []string // always visible
	Assumptions     []string
	Overview        *Table // may be nil
	Sections        []Section
	ShowAll         bool // start with all sections open and all rows visible
}

// Lead is the most important fact of a page. It may be empty.
type Lead struct {
	Text, Detail string
	Place        string // follows Text
	Facts        []Fact
	Alert        bool
}

// Fact is a labelled line below a lead.
type Fact struct{ Label, Text string }

// Section is the part of a page about one cluster or route.
type Section struct {
	ID              string // for Cell.Link
	Title, Subtitle string
	Status          Cell // visible while the section is collapsed
	Lead            Lead
	Problems        []string
	// Frames are alternative states, of which one is visible at a time. With a Chart the reader chooses with a slider,
	// starting at the first frame; otherwise with buttons, starting at the last.
	Frames      []Frame
	Chart       *Chart
	Assumptions []string
	Tables      []Table
	Facts       []string
}

// List explains the lead. The first has no visible title.
type List struct {
	Title string
	Items [][]string // each is a line and its details
}

// Frame is one state of the traffic.
type Frame struct {
	Label   string
	State   string  // a heading for the figures and the flow; may be empty
	When    string  // follows each figure, so that it is not taken for that of the headline; may be empty
	Percent float64 // position on the chart
	Figures []Figure
	Flow    *Node // may be nil
}

// Figure is a headline number.
type Figure struct {
	Label string
	Cell
	Detail string
}

// Table can be sorted by any column and filtered.
type Table struct {
	Title   string
	Columns []Column
	Rows    [][]Cell
}

// Column is the heading of a column.
type Column struct {
	Title   string
	Numeric bool
}

// Cell is a text, with the exact number behind it if there is one.
type Cell struct {
	Text  string
	Value *float64
	Alert bool
	Bar   int    // length of a bar below the text, in percent
	Link  string // ID of a section
}

// OpenSections is the number of sections that can be seen at a glance. A page with more starts with them collapsed.
const OpenSections = 3

const (
	visibleRows = 25 // longer tables start folded
	shortTable  = 10 // longer tables have a filter
)

var (
	//go:embed page.html
	pageSource string
	//go:embed page.css
	style string
	//go:embed page.js
	script string
)

// OrderedSections puts the sections with an alert first if there are too many to see at a glance.
func (p *Page) OrderedSections() []Section {
	var first, rest []Section
	for _, s := range p.Sections {
		if s.Status.Alert && len(p.Sections) > OpenSections {
			first = append(first, s)
		} else {
			rest = append(rest, s)
		}
	}
	return append(first, rest...)
}

// Write writes the page.
func (p *Page) Write(w io.Writer) error {
	t, err := template.New("page").Funcs(template.FuncMap{
		"text":         escape.Line, // html/template leaves bidirectional controls alone
		"layout":       layoutFlow,
		"chartX":       chartX,
		"chartY":       chartY,
		"lastIndex":    func(frames []Frame) int { return len(frames) - 1 },
		"visibleRows":  func() int { return visibleRows },
		"shortTable":   func() int { return shortTable },
		"showAll":      func() bool { return p.ShowAll },
		"manySections": func() bool { return len(p.Sections) > OpenSections },
	}).Parse(pageSource)
	if err != nil {
		return err
	}
	// A browser hashes the script after normalizing line ends, which a Windows checkout may have changed.
	source := strings.ReplaceAll(script, "\r\n", "\n")
	hash := sha256.Sum256([]byte(source))
	b := bufio.NewWriter(w)
	err = t.Execute(b, struct {
		*Page
		Style      template.CSS
		Script     template.JS
		ScriptHash string
	}{p, template.CSS(style), template.JS(source), base64.StdEncoding.EncodeToString(hash[:])})
	if err != nil {
		return err
	}
	return b.Flush()
}
