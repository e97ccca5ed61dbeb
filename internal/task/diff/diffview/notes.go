package diffview

import (
	"slices"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// withNotesOnce returns a copy of the diff in which the notes that several subjects share are among InputNotes.
func (d *Diff) withNotesOnce(showAll bool) *Diff {
	if d.Same() { // text output then has no final notes
		return d
	}
	out := *d
	out.Assignments = slices.Clone(d.Assignments)
	var parts []report.NotedPart
	var traffic []*diff.Traffic
	for i := range out.Assignments {
		if one := (Diff{Assignments: d.Assignments[i : i+1]}); len(one.groups(layout.Options{}).computed) == 0 {
			continue // its traffic is not shown
		}
		a := &out.Assignments[i]
		a.Result = new(*a.Result)
		a.Traffic = slices.Clone(a.Traffic)
		for j := range a.Traffic {
			parts, traffic = append(parts, report.NotedPart{Name: a.Name, Notes: report.PartNotes(a.Traffic[j].Notes)}), append(traffic, &a.Traffic[j])
		}
	}
	own, shared := report.NotesOnce(parts, showAll)
	for i, t := range traffic {
		t.Notes = own[i]
	}
	out.AddInputNotes(shared...)
	return &out
}
