package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// tolerateEmptyLists treats a named file that lists no resources like one that was found in a directory, if there is other
// input. Generators write a file for each type of resource, whether or not they have any.
func tolerateEmptyLists(files []*File) {
	hasInput := func(f *File) bool { return hasContent(f.File) && !f.isEmptyList() }
	if !slices.ContainsFunc(files, hasInput) {
		return
	}
	for _, f := range files {
		if f.Referenced || !f.isEmptyList() {
			continue
		}
		f.Named = false
		// What may be an empty EDS response keeps its warning.
		if slices.ContainsFunc(f.Resources[0].Problems, func(p diag.Problem) bool { return p.Rule == "no-assignment" }) {
			f.Resources = nil
			f.Skipped = true
			f.SkipReason = "empty list of resources"
		}
	}
}

func (f *File) isEmptyList() bool {
	hasOnlyEmptyResource := len(f.Configs) == 0 && len(f.Resources) == 1 && f.Resources[0].Kind() == eds.KindEmpty
	if len(f.Docs) != 1 || !hasOnlyEmptyResource {
		return false
	}

	root := f.Docs[0].Root
	if envoyjson.Has(root, "resources", "type_url") { // a response, from which protojson omits an empty list
		return len(envoyjson.Items(envoyjson.Child(root, "resources"))) == 0
	}

	isCollection := root.Kind() == document.Sequence || root.Kind() == document.Mapping
	return isCollection && !root.First().IsValid()
}
