package workspace

import (
	"cmp"
	"slices"
)

// This file gives commands what they need to treat one declared environment apart from the others.

// Environments indexes the files of the inventory, for Declared.
func (inv *Inventory) Environments() Environments {
	if inv.builds == nil || len(inv.builds.w.config.Settings.Declared()) == 0 {
		return Environments{}
	}
	return inv.builds.w.Environments(inv.Files)
}

// Declared is Of, also for the zero value.
func (e Environments) Declared(file, assignment string) []string {
	if e.w == nil {
		return nil
	}
	return e.Of(file, assignment)
}

// IsBuilt reports whether a file is read with the builds of kustomizations.
func (e Environments) IsBuilt(file string) bool {
	return slices.ContainsFunc(e.readers[file], func(in *File) bool { return in.group != nil })
}

// Listed returns the environments of each file that has any, by its absolute path.
func (e Environments) Listed() map[string][]string {
	listed := map[string][]string{}
	for file := range e.readers {
		if names := e.Of(file, ""); len(names) > 0 {
			listed[AbsPath(file)] = names
		}
	}
	return listed
}

// ListsLater reports whether an environment has one file through a later path than another. The new side of a change goes by its
// own settings.
func (w *Workspace) ListsLater(environment, later, earlier string) bool {
	settings := w.config.Settings
	if w.config.Change != nil {
		settings = cmp.Or(w.config.Change.Settings, settings)
	}

	layerOf := func(file string) int {
		layer := -1
		for _, l := range settings.ListingsOf(file) {
			if l.Environment == environment {
				layer = max(layer, l.Layer)
			}
		}
		return layer
	}
	return layerOf(earlier) >= 0 && layerOf(later) > layerOf(earlier)
}
