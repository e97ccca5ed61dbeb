package scenario

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
)

// InputNotes are the notes about the input that go with an outcome.
type InputNotes struct {
	All       diag.Notes
	ForPeople diag.Notes // without the obstacles that their report begins with, and without OfEdits
	OfEdits   diag.Notes // they follow the table
}

// InputNotes combines the notes from loading the subjects with those about the obstacles and the edits.
func (o *Outcome) InputNotes(loaded, ofEdits diag.Notes) InputNotes {
	obstacles := o.obstacleNotes()
	all := o.withoutRepeated(loaded)
	for _, note := range slices.Concat(obstacles, ofEdits) {
		all.Add(note)
	}
	if o.plan.Sweep != nil {
		return InputNotes{All: all, ForPeople: all}
	}

	isObstacle := func(n diag.Note) bool { return slices.Contains(obstacles, n) }
	return InputNotes{All: all, ForPeople: slices.DeleteFunc(o.withoutRepeated(loaded), isObstacle), OfEdits: ofEdits}
}

// withoutRepeated returns a copy of the notes without those about a file that the only result shows too.
func (o *Outcome) withoutRepeated(notes diag.Notes) diag.Notes {
	notes = slices.Clone(notes)
	if o.plan.Sweep != nil || len(o.Results) != 1 {
		return notes
	}

	for _, repeated := range o.Results[0].Notes {
		repeated.File, repeated.Advice = o.Results[0].File, ""
		notes = slices.DeleteFunc(notes, func(note diag.Note) bool { return note == repeated })
	}
	return notes
}
