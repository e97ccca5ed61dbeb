package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Remark is a note of a part of a report, such as a cluster. The part is empty if the note says what it is about.
type Remark struct {
	diag.Note
	Part string
}

func (r Remark) Line() string { return r.Format(nil) }

// FoldRemarks states once what more than a few remarks say with different names or figures.
func FoldRemarks(remarks []Remark) (texts []string) {
	for _, same := range layout.Fold(remarks, func(r Remark) diag.Note { return r.Note }) {
		parts := slices.Compact(grouping.Map(same, func(r Remark) string { return r.Part }))
		text := same[0].Line() + layout.Affixes{Before: " (", After: ")"}.Around(phrase.List(parts, phrase.Few))
		if len(layout.GroupBy(same, Remark.Line)) > 1 {
			text = layout.JoinNonEmpty(": ", same[0].Part, same[0].Line()) + AndSimilar(len(same)-1, "--show-all")
		}
		texts = append(texts, text)
	}
	return texts
}

// AndSimilar follows a remark that stands for n others.
func AndSimilar(n int, flag string) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; %s lists %d more like this", flag, n)
}

// FoldNotes is FoldRemarks for notes that name their subjects.
func FoldNotes(notes diag.Notes, showAll bool) []string {
	if showAll {
		return notes.Format(nil)
	}
	return FoldRemarks(grouping.Map(JoinSkipped(notes), func(n diag.Note) Remark { return Remark{Note: n} }))
}

// JoinSkipped replaces several notes about what was not compared with one at the end, which omits the reasons.
func JoinSkipped(notes diag.Notes) diag.Notes {
	skipping, others := layout.Partition(notes, func(n diag.Note) bool { return n.Skipped != "" })
	if len(skipping) < 2 {
		return notes
	}

	things := grouping.Distinct(grouping.Map(skipping, func(n diag.Note) string { return n.Skipped }))
	return append(others, diag.Note{Text: "not compared: " + phrase.Series(things, ", and ")})
}

// RemarksOf returns the notes of all parts. One that every part has needs no subject.
func RemarksOf(parts []NotedPart) (remarks []Remark) {
	for _, part := range parts {
		for _, n := range part.Notes {
			remarks = append(remarks, Remark{n.Note, part.Name})
		}
	}
	subjects := len(layout.GroupBy(parts, func(part NotedPart) string { return part.Name }))
	var distinct []Remark
	for _, equal := range layout.GroupBy(remarks, Remark.Line) {
		bySubject := layout.GroupBy(equal, func(r Remark) string { return r.Part })
		if len(bySubject) == subjects {
			distinct = append(distinct, Remark{Note: equal[0].Note})
			continue
		}
		distinct = append(distinct, grouping.Map(bySubject, func(same []Remark) Remark { return same[0] })...)
	}
	return distinct
}

// DistinctNotes sorts notes by their lines, and leaves out repetitions.
func DistinctNotes(notes diag.Notes) diag.Notes {
	notes = grouping.Map(layout.GroupBy(notes, func(n diag.Note) string { return n.Format(nil) }), func(equal []diag.Note) diag.Note { return equal[0] })
	slices.SortFunc(notes, func(a, b diag.Note) int { return cmp.Compare(a.Format(nil), b.Format(nil)) })
	return notes
}
