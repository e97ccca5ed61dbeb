package workspace

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
)

// This file finds the files that Kustomize does not deploy as they are.

// catalogOf returns the charts and kustomizations among some files.
func (w *Workspace) catalogOf(files []*File) *rendering.Catalog {
	names := make([]string, len(files))
	for i, f := range files {
		names[i] = f.Name
	}
	return rendering.NewCatalog(w.config.Input.Tree, "", func() []string { return names })
}

// withoutUnrendered leaves out the Kustomize components and overlays that no rendering uses, and the files that a rendered
// kustomization does not list and the user did not name. They refer to objects that are now only in the renderings.
// A comparison keeps them, because it has to see their changes and reports nothing else.
func (w *Workspace) withoutUnrendered(manifests []*istio.Manifest, files []*File) ([]*istio.Manifest, diag.Notes) {
	if w.config.Istio == nil || w.config.Compared {
		return manifests, nil
	}
	var found []string
	for _, f := range files {
		if f.manifest != nil && f.Rendering == nil && !f.Named {
			found = append(found, f.Name)
		}
	}
	unrendered := w.config.Renderings.Unrendered(fileNames(manifests))
	unlisted := w.config.Renderings.Unlisted(found)
	manifests = slices.DeleteFunc(manifests, func(m *istio.Manifest) bool {
		return slices.Contains(unrendered, m.File) || slices.Contains(unlisted, m.File)
	})
	return manifests, slices.Concat(
		noteUnchecked("Kustomize components and overlays that no rendering uses", unrendered,
			"add --render 'kustomize build DIR' for each overlay"),
		noteUnchecked("objects in files that no Kustomization lists", unlisted, "name a file to check it"),
	)
}

// markPatches marks Kustomize's patches, so that an incomplete one is not an error. A comparison takes them for whole objects,
// because it must not pass what it leaves out.
func (w *Workspace) markPatches(manifests []*istio.Manifest, files []*File) {
	if w.config.Istio == nil || w.config.Compared {
		return
	}
	patches := w.catalogOf(files).Patches(fileNames(manifests))
	for _, m := range manifests {
		m.Patch = slices.Contains(patches, m.File)
	}
}

// fileNames returns the names of the manifests that are not renderings.
func fileNames(manifests []*istio.Manifest) (names []string) {
	for _, m := range manifests {
		if !rendering.IsName(m.File) {
			names = append(names, m.File)
		}
	}
	return names
}

// noteUnchecked returns a note about some files, unless there are none.
func noteUnchecked(what string, names []string, advice string) diag.Notes {
	if len(names) == 0 {
		return nil
	}
	text := fmt.Sprintf("%s were not checked: %s; %s", what, phrase.List(names, phrase.Few), advice)
	return diag.Notes{{Code: "objects-unchecked", Text: text}}
}
