package render

import (
	"bufio"
	"fmt"
	"io"
	"math"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/escape"
)

// maxShifts bounds how many endpoints and localities the traffic of a text or markdown shows; JSON has all.
const maxShifts = 20

// diffText writes the changes and their effect for people; nothing when the sides are the same.
func diffText(w io.Writer, d *Diff, o Options) error {
	if d.Same() {
		return nil
	}
	t := diffWriter{simulationWriter{Writer: bufio.NewWriter(w), palette: palette(o.Color), showAll: o.ShowAll}}
	first := true
	for i := range d.Assignments {
		a := &d.Assignments[i]
		if a.Same() {
			continue
		}
		if !first {
			t.printf("\n")
		}
		first = false
		t.assignment(a)
	}
	for _, note := range d.Notes() {
		t.wrapped("note: ", printable(note))
	}
	return t.Flush()
}

type diffWriter struct{ simulationWriter }

func (t *diffWriter) assignment(a *DiffAssignment) {
	t.printf("%s  %s\n", t.paint(printable(a.Name), bold), plural(len(a.Changes), "change"))
	for _, c := range changeLines(a.Changes, t.showAll) {
		colour := map[string]string{"+": green, "-": red, "~": yellow}[c.mark]
		t.printf("  %s %s  %s\n", t.paint(c.mark, colour), printable(c.subject), printable(c.words))
	}
	for i := range a.Traffic {
		t.traffic(&a.Traffic[i])
	}
	for _, f := range a.Findings {
		t.printf("\n%s: %s %s\n", t.severity(f.Severity), printable(f.Message), t.paint("["+f.Rule+"]", dim))
	}
}

func (t *diffWriter) traffic(s *diff.Traffic) {
	t.printf("\ntraffic (%s, %s)\n", s.Client, policies(s))
	if shift := verdictShift(s); shift != "" {
		t.wrapped("  ", escape.Text(shift))
	}
	rows, omitted := shiftRows(s, t.showAll)
	if len(rows) == 0 && s.Others.Count == 0 {
		t.printf("  shares are unchanged\n")
	}
	t.shifts(rows)
	for _, line := range shiftRemarks(s, omitted) {
		t.printf("  %s\n", line)
	}
	t.notes(s.Notes)
}

// shiftNameWidth leaves room for the three columns of numbers within the page.
const shiftNameWidth = 42

func (t *diffWriter) shifts(rows []shiftRow) {
	if len(rows) == 0 {
		return
	}
	out := plainTable("  ", "")
	out.SetColumnConfigs([]table.ColumnConfig{
		{Number: 1, WidthMax: shiftNameWidth, WidthMaxEnforcer: text.WrapHard},
		{Number: 2, Align: text.AlignRight, AlignHeader: text.AlignRight},
		{Number: 3, Align: text.AlignRight, AlignHeader: text.AlignRight},
		{Number: 4, Align: text.AlignRight, AlignHeader: text.AlignRight},
	})
	out.AppendHeader(table.Row{"", "before", "after", "change"})
	for _, r := range rows {
		out.AppendRow(table.Row{printable(r.name), percent(r.Before), percent(r.After), signed(r.Delta)})
	}
	t.render(out)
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
