package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// skippedAssignmentNotes names the skipped files that resemble an assignment and lie beside one. Other programs use the same
// keys, so such a file is no finding.
func (w *Workspace) skippedAssignmentNotes(files []*File) (notes diag.Notes) {
	const text = "skipped, although it has a cluster name and endpoints; if it is an assignment, name the file to check it"
	for _, d := range w.directoriesOf(files) {
		if !slices.ContainsFunc(d.files, (*File).hasAssignment) {
			continue
		}
		for _, f := range d.files {
			if f.Skipped && !f.Referenced && w.resemblesAssignment(f.Name) {
				notes = append(notes, diag.Note{Code: "assignment-skipped", File: f.Name, Text: text})
			}
		}
	}
	return notes
}

func (f *File) hasAssignment() bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindAssignment })
}

// resemblesAssignment reads a skipped file again, because its text is not kept.
func (w *Workspace) resemblesAssignment(name string) bool {
	if !isYAMLOrJSON(name) || w.hasOutput(name) || !w.isInside(name, name) {
		return false
	}
	text, err := w.readRegular(name)
	if err != nil || !skim.ContainsAny(text, "cluster_name", "clusterName") {
		return false
	}

	docs, _ := document.ParseYAML(text, document.Limits{}) // text that does not parse has no top level
	return slices.ContainsFunc(docs, func(doc *document.Document) bool {
		return envoyjson.Has(doc.Root, "endpoints") && envoyjson.Has(doc.Root, "cluster_name")
	})
}
