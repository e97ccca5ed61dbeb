package workspace

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file finds the files that Kustomize does not deploy as they are.

// catalogOf returns the charts and kustomizations among some files.
func (w *Workspace) catalogOf(files []*File) *rendering.Catalog {
	names := namesOf(files)
	return rendering.NewCatalog(w.config.Input.Tree, "", func() []string { return names })
}

// markKustomized records in the manifests what Kustomize does with them. It marks as unused the components and overlays that no
// rendering uses, and the files that a rendered kustomization does not list, unless the user named these. It returns notes on
// both, and on the kustomizations that cannot be parsed.
func (w *Workspace) markKustomized(files []*File, catalog *rendering.Catalog) diag.Notes {
	var all, found []string
	var objects []k8s.Object
	for _, f := range files {
		if f.manifest == nil || f.Rendering != nil {
			continue
		}
		all = append(all, f.Name)
		objects = append(objects, f.manifest.Contents.Objects...)
		if !f.Named {
			found = append(found, f.Name)
		}
	}

	treatments := catalog.Treatments(all, objects)
	unrendered := w.config.Renderings.Unrendered(all)
	unlisted := w.config.Renderings.Unlisted(found)
	var translated []string
	for _, m := range manifestsOf(files) {
		if rendering.IsName(m.File) {
			continue
		}
		m.Treatment = treatments[m.File]
		m.Unused = slices.Contains(unrendered, m.File) || slices.Contains(unlisted, m.File)
		if !m.Unused && len(m.Objects) > 0 {
			translated = append(translated, m.File)
		}
	}

	return slices.Concat(
		noteUnparsable(catalog.Unparsable(translated)),
		noteUnchecked("Kustomize components and overlays that no rendering uses", unrendered,
			"add --render 'kustomize build DIR' for each overlay"),
		noteUnchecked("objects in files that no Kustomization lists", unlisted, "name a file to check it"),
	)
}

// noteUnparsable returns a note for each kustomization whose effect on the translated objects is unknown.
func noteUnparsable(kustomizations []rendering.Unparsable) (notes diag.Notes) {
	for _, k := range kustomizations {
		text := fmt.Sprintf("%s:%s: %s; its namespace and patches are not applied to %s; "+
			"correct it or, if it is a template, use --render",
			k.File, k.Problem.Span.Start, k.Problem.Message, phrase.List(k.Affected, phrase.Few))
		notes = append(notes, diag.Note{Code: "objects-unchecked", Text: text})
	}
	return notes
}

// noteUnchecked returns a note about some files, unless there are none.
func noteUnchecked(what string, names []string, advice string) diag.Notes {
	if len(names) == 0 {
		return nil
	}
	text := fmt.Sprintf("%s were not checked: %s; %s", what, phrase.List(names, phrase.Few), advice)
	return diag.Notes{{Code: "objects-unchecked", Text: text}}
}
