package render

import (
	"fmt"
	"io"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/htmlreport"
)

// diffHTML writes one section for each changed assignment and client.
func diffHTML(w io.Writer, d *Diff, o Options) error {
	page := htmlreport.Page{Title: "Traffic diff", Version: o.Version, ShowAll: o.ShowAll, Notes: d.Notes()}
	changed := 0
	for i := range d.Assignments {
		a := &d.Assignments[i]
		if a.Same() {
			continue
		}
		changed++
		if len(a.Traffic) == 0 {
			page.Sections = append(page.Sections, changeSection(a))
		}
		for j := range a.Traffic {
			page.Sections = append(page.Sections, trafficSection(a, &a.Traffic[j]))
		}
	}
	page.Subtitle = fmt.Sprintf("%s → %s: %d changed, %d unchanged", d.Old, d.New, changed, len(d.Assignments)-changed)
	return page.Write(w)
}

func changeSection(a *DiffAssignment) htmlreport.Section {
	changes := grid{title: "Changes", header: []string{"subject", "change"}}
	for _, c := range changeLines(a.Changes, true) {
		changes.rows = append(changes.rows, []gridCell{textCell(c.subject), textCell(c.words)})
	}
	s := htmlreport.Section{Title: a.Name, Tables: htmlTables(changes)}
	s.Status = htmlreport.Cell{Text: plural(len(a.Changes), "change"), Alert: len(a.Findings) > 0}
	for _, f := range a.Findings {
		s.Problems = append(s.Problems, fmt.Sprintf("%s: %s [%s]", f.Severity, f.Message, f.Rule))
	}
	return s
}

func trafficSection(a *DiffAssignment, t *diff.Traffic) htmlreport.Section {
	s := changeSection(a)
	s.Subtitle, s.Notes, s.Facts = joinNonEmpty(" · ", clientTitle(t.Client), policies(t)), t.Notes, shiftRemarks(t, 0)
	if verdict := verdictShift(t); verdict != "" {
		s.Problems, s.Status.Alert = append(s.Problems, oneLine(verdict)), true
	}
	if t.Before != nil && t.After != nil {
		s.Frames = []htmlreport.Frame{resultFrame("Before", t.Before), resultFrame("After", t.After)}
		if status := resultStatus(t.After); status.Alert {
			s.Status.Text, s.Status.Alert = s.Status.Text+", "+status.Text, true
		}
		if t.KeysMoved != nil {
			s.Frames[1].Figures = append(s.Frames[1].Figures, shareFigure("Hash keys moved", *t.KeysMoved, "to another endpoint"))
		}
	}
	shifts := grid{title: "Traffic", header: []string{"destination", "before", "after", "change"}}
	rows, _ := shiftRows(t, true)
	for _, r := range rows {
		shifts.rows = append(shifts.rows, []gridCell{textCell(r.name), shareCell(r.Before), shareCell(r.After), changeCell(r.Delta)})
	}
	s.Tables = append(s.Tables, htmlTables(shifts)...)
	return s
}
