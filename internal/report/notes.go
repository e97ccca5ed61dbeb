package report

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
)

// NotedPart is a part of the output that has notes. Consecutive parts with the same name and place are shown together.
type NotedPart struct {
	Name, Place string
	File        string // of the assignment or route
	Notes       []PartNote
}

// PartNote is a note with its advice. Its subject is kept aside, so that equal notes about several can be stated once.
type PartNote struct {
	diag.Note
	OwnSubject string
	OfCluster  bool // the subject means the same in every part
}

// repeatedNote is a note together with everything that it is about.
type repeatedNote struct {
	diag.Note
	first, last int // parts
	subjects    []string
	ownSubject  string // the first subject, without the name of its part
	isSubject   map[string]bool
	qualified   bool // about a part of a result, such as one of a route's clusters
}

// NotesOnce states each note once: with its part if only that one has it, and otherwise among the shared notes.
func NotesOnce(parts []NotedPart, showAll bool) (own []diag.Notes, shared diag.Notes) {
	own = make([]diag.Notes, len(parts))
	for _, r := range collectRepeats(parts) {
		switch first, last := parts[r.first], parts[r.last]; {
		case first.Name != last.Name || first.Place != last.Place:
			shared = append(shared, r.listed(showAll))
		case len(r.subjects) > 1:
			own[r.first] = append(own[r.first], r.listed(showAll))
		case r.qualified:
			own[r.first] = append(own[r.first], r.About(r.ownSubject))
		default:
			own[r.first] = append(own[r.first], r.Note)
		}
	}
	return own, shared
}

// collectRepeats returns the distinct notes of the parts in order, each with the subjects that have it.
func collectRepeats(parts []NotedPart) []*repeatedNote {
	var order []*repeatedNote
	byText := map[string]*repeatedNote{}
	for i, part := range parts {
		for _, n := range part.Notes {
			line := n.Format(nil)
			r := byText[line]
			if r == nil {
				r = &repeatedNote{Note: n.Note, first: i, ownSubject: cmp.Or(n.OwnSubject, part.Name), isSubject: map[string]bool{}}
				byText[line] = r
				order = append(order, r)
			}

			subject := cmp.Or(n.OwnSubject, part.Name)
			if n.OwnSubject != "" && len(parts) > 1 && !n.OfCluster {
				subject = n.OwnSubject + " of " + part.Name
			}
			if !r.isSubject[subject] {
				r.isSubject[subject] = true
				r.subjects = append(r.subjects, subject)
			}
			r.last = i
			r.qualified = r.qualified || n.OwnSubject != ""
		}
	}
	return order
}

// listed returns the note followed by its subjects.
func (r *repeatedNote) listed(showAll bool) diag.Note {
	const maxSubjects = 5
	subjects, more := r.subjects, ""
	if !showAll && len(subjects) > maxSubjects {
		subjects, more = subjects[:maxSubjects], fmt.Sprintf("; %d more", len(subjects)-maxSubjects)
	}
	n := r.Note
	n.Text += " (" + strings.Join(subjects, "; ") + more + ")"
	return n
}

func PartNotes(notes diag.Notes) []PartNote {
	return grouping.Map(notes, func(n diag.Note) PartNote { return PartNote{Note: n} })
}
