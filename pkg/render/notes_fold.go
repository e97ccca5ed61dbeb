package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
)

// remark is a note of a part of a report, such as a cluster. The part is empty if the note says what it is about.
type remark struct {
	diag.Note
	part string
}

func (r remark) line() string { return r.Format(nil) }

// foldRemarks states once what more than a few remarks say with different names or figures.
func foldRemarks(remarks []remark) (texts []string) {
	for _, same := range layout.Fold(remarks, func(r remark) diag.Note { return r.Note }) {
		parts := slices.Compact(grouping.Map(same, func(r remark) string { return r.part }))
		text := same[0].line() + layout.Affixes{Before: " (", After: ")"}.Around(phrase.List(parts, phrase.Few))
		if len(layout.GroupBy(same, remark.line)) > 1 {
			text = layout.JoinNonEmpty(": ", same[0].part, same[0].line()) + andSimilar(len(same)-1, "--show-all")
		}
		texts = append(texts, text)
	}
	return texts
}

// andSimilar follows a remark that stands for n others.
func andSimilar(n int, flag string) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; %s lists %d more like this", flag, n)
}

// foldNotes is foldRemarks for notes that name their subjects.
func foldNotes(notes diag.Notes, showAll bool) []string {
	if showAll {
		return notes.Format(nil)
	}
	return foldRemarks(grouping.Map(notes, func(n diag.Note) remark { return remark{Note: n} }))
}

// remarksOf returns the notes of all parts. One that every part has needs no subject.
func remarksOf(parts []noted) (remarks []remark) {
	for _, part := range parts {
		for _, n := range part.notes {
			remarks = append(remarks, remark{n.Note, part.name})
		}
	}
	subjects := len(layout.GroupBy(parts, func(part noted) string { return part.name }))
	var distinct []remark
	for _, equal := range layout.GroupBy(remarks, remark.line) {
		bySubject := layout.GroupBy(equal, func(r remark) string { return r.part })
		if len(bySubject) == subjects {
			distinct = append(distinct, remark{Note: equal[0].Note})
			continue
		}
		distinct = append(distinct, grouping.Map(bySubject, func(same []remark) remark { return same[0] })...)
	}
	return distinct
}

// distinctNotes sorts notes by their lines, and leaves out repetitions.
func distinctNotes(notes diag.Notes) diag.Notes {
	notes = grouping.Map(layout.GroupBy(notes, func(n diag.Note) string { return n.Format(nil) }), func(equal []diag.Note) diag.Note { return equal[0] })
	slices.SortFunc(notes, func(a, b diag.Note) int { return cmp.Compare(a.Format(nil), b.Format(nil)) })
	return notes
}
