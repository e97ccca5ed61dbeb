package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file names the templates and damaged files that may have the cluster or the routes of an assignment. The plan cannot see them.

// LeftOut is such a file.
type LeftOut struct {
	File string

	assignment    string
	cause, advice string
}

// leftOutFiles has them by the name of the assignment.
type leftOutFiles map[string][]LeftOut

// findLeftOut takes linked inputs, and the neighbours that could not be used.
func findLeftOut(inputs, unusable []*File) leftOutFiles {
	templates := slices.DeleteFunc(slices.Clone(inputs), func(f *File) bool { return !f.Unevaluated() || f.template.hasOutput || f.hasStandIn })
	unusable = slices.Concat(templates, unusable)
	if len(unusable) == 0 {
		return nil
	}

	assignments := slices.DeleteFunc(ResourcesOf(inputs), func(r *eds.Resource) bool { return !isSeparate(r) })
	found := leftOutFiles{}
	for _, f := range unusable {
		entry := LeftOut{File: f.Name, cause: "it has errors", advice: "validate it to see them"}
		if f.Unevaluated() {
			entry.cause, entry.advice = "it is a template", f.template.clusterRecipe()
		}
		for _, entry.assignment = range f.mayUse(assignments) {
			found[entry.assignment] = append(found[entry.assignment], entry)
		}
	}
	return found
}

// mayUse returns the names of those assignments for which an unusable text may have an EDS cluster, or routes that select subsets.
func (f *File) mayUse(assignments []*eds.Resource) (names []string) {
	text := f.original
	hasClusters, hasRoutes := skim.HasEDSClusters(text), skim.MayRoute(text)
	for _, r := range assignments {
		// A template among the inputs has a finding that says how far the files that it loads were checked.
		isCheckedWithSamples := !f.isNeighbour && skim.ContainsAny(text, fileWords(r.File)...)
		switch {
		case r.File == f.Name, isCheckedWithSamples:
		case hasClusters && skim.ContainsWord(text, r.Name), hasRoutes && r.HasSubsets() && skim.ContainsWord(text, r.ClusterName()):
			names = append(names, r.Name)
		}
	}
	return skim.WithoutStaticClusters(grouping.Distinct(names), text)
}

// isSeparate reports whether a resource is an assignment that is no part of a cluster or of a proxy's report.
func isSeparate(r *eds.Resource) bool {
	return r.Kind() == eds.KindAssignment && !isInline(r) && r.Shape != eds.ShapeConfigDump && !r.Shape.ListsHosts()
}

// LeftOut returns the files that may use an assignment of the inventory, but could not be linked.
func (inv *Inventory) LeftOut(r *eds.Resource) []LeftOut {
	if !isSeparate(r) {
		return nil
	}
	return inv.leftOut[r.Name]
}

// notes names the files that were left out for the assignments of some others. A subject other than "" limits it to one name.
func (all leftOutFiles) notes(files []*File, subject string) diag.Notes {
	var found []LeftOut
	for _, r := range ResourcesOf(files) {
		if subject == "" || r.HasName(subject) {
			found = append(found, all[r.Name]...)
		}
	}
	return LeftOutNotes(found)
}

// LeftOutNotes names some files, in one note for each cause.
func LeftOutNotes(all []LeftOut) (notes diag.Notes) {
	for _, same := range grouping.By(all, func(l LeftOut) string { return l.cause }) {
		files := grouping.Distinct(grouping.Map(same, func(l LeftOut) string { return l.File }))
		names := grouping.Distinct(grouping.Map(same, func(l LeftOut) string { return l.assignment }))

		const format = "%s may use %s, but is left out, because %s; %s"
		note := diag.Notef(codeContext, format, files[0], phrase.QuotedList(names, phrase.Few), same[0].cause, same[0].advice)
		if len(files) > 1 {
			note.Text += "; the same holds for " + phrase.Names(files[1:])
		}
		notes = append(notes, note)
	}
	return notes
}
