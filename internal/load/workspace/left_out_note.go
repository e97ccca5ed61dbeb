package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// LeftOut is a proxy that asks for an assignment, but has no hosts because it was not linked with it.
type LeftOut struct {
	File string // of its cluster

	assignment  string
	doubt       doubt // may be zero
	isExplained bool  // another note says why the file is unusable
}

// doubt is why a file's clusters are not used. Without advice of its own, the remedy is to pass the file to --cluster.
type doubt struct{ cause, advice string }

// LeftOutNotes names some proxies, in one note for each cause.
func LeftOutNotes(all []LeftOut) (notes diag.Notes) {
	all = slices.DeleteFunc(slices.Clone(all), func(l LeftOut) bool { return l.isExplained })
	for _, same := range grouping.By(all, func(l LeftOut) doubt { return l.doubt }) {
		files := grouping.Distinct(grouping.Map(same, func(l LeftOut) string { return l.File }))
		names := grouping.Distinct(grouping.Map(same, func(l LeftOut) string { return l.assignment }))
		verb := "is"
		if len(files) > 1 {
			verb = "are"
		}

		note := diag.Notef(codeContext, "%s may use %s, but %s left out", phrase.Names(files), phrase.QuotedList(names, phrase.Few), verb)
		reason := same[0].doubt
		if reason.cause != "" {
			note.Text += ", because " + reason.cause
		}
		if reason.advice == "" {
			note.Needs = diag.NeedsCluster
		} else {
			note.Text += "; " + reason.advice
		}
		notes = append(notes, note)
	}
	return notes
}

// notes names the proxies that were left out for the assignments of some files. A subject other than "" limits it to one name.
func (x *leftOutFinder) notes(files []*File, subject string) diag.Notes {
	var all []LeftOut
	for _, f := range files {
		if f.Referenced {
			continue
		}
		for _, r := range f.Resources {
			isOfInterest := subject == "" || r.HasName(subject)
			if isOfInterest && !slices.ContainsFunc(r.Problems, isAmbiguity) { // that finding names the files
				all = append(all, x.find(r)...)
			}
		}
	}
	return LeftOutNotes(all)
}
