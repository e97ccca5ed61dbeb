package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// remark is a sentence about a subject, such as a cluster. The subject is empty if the text says what it is about.
type remark struct{ text, subject string }

// wording returns the text without the name of the subject.
func (r remark) wording() string { return strings.ReplaceAll(r.text, `"`+r.subject+`"`, "") }

// foldRemarks states once what more than a few remarks say with different names or figures.
func foldRemarks(remarks []remark) (texts []string) {
	for _, same := range groupSimilar(remarks, remark.wording) {
		subjects := slices.Compact(mapped(same, func(r remark) string { return r.subject }))
		text := same[0].text + affixes{" (", ")"}.around(phrase.List(subjects, phrase.Few))
		if slices.ContainsFunc(same, func(r remark) bool { return r.text != same[0].text }) {
			text = joinNonEmpty(": ", same[0].subject, same[0].text) + andSimilar(len(same)-1, "--show-all")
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
func foldNotes(texts []string, showAll bool) []string {
	if showAll {
		return texts
	}
	return foldRemarks(mapped(texts, func(text string) remark { return remark{text: text} }))
}

// remarksOf returns the notes of all parts. One that every part has needs no subject.
func remarksOf(parts []noted) (remarks []remark) {
	for _, part := range parts {
		for _, n := range part.notes {
			remarks = append(remarks, remark{n.text, part.name})
		}
	}
	subjects := len(groupBy(parts, func(part noted) string { return part.name }))
	var distinct []remark
	for _, equal := range groupBy(remarks, func(r remark) string { return r.text }) {
		bySubject := groupBy(equal, func(r remark) string { return r.subject })
		if len(bySubject) == subjects {
			distinct = append(distinct, remark{text: equal[0].text})
			continue
		}
		distinct = append(distinct, mapped(bySubject, func(same []remark) remark { return same[0] })...)
	}
	return distinct
}
