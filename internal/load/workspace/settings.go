package workspace

import (
	"context"
	"path"

	"github.com/edsctl/edsctl/internal/read/config"
	"github.com/edsctl/edsctl/internal/read/gittree"
	"github.com/edsctl/edsctl/pkg/diag"
)

// CheckEnvironments fails if a path of an environment matches nothing, unless it may lie outside a sparse checkout.
func (w *Workspace) CheckEnvironments(ctx context.Context) error {
	return w.projects.CheckPaths(ctx, func(name string) bool { return gittree.IsSparse(ctx, w.scope.WorkTree(name)) })
}

// unusedSettingsNotes names the project files in the directories of some inputs, and between those and the working directory. Only
// the one at or above the working directory applies.
func (w *Workspace) unusedSettingsNotes(files []*File) (notes diag.Notes) {
	isSeen := map[string]bool{}
	for _, f := range files {
		if f.Skipped || !w.isInTree(f) {
			continue
		}
		for dir := path.Dir(f.Name); !isSeen[dir] && !w.isBelow(dir, "."); dir = path.Join(dir, "..") {
			isSeen[dir] = true
			name := path.Join(dir, config.ProjectFile)
			if _, err := w.config.Input.Tree.Stat(name); err == nil {
				notes.Add(diag.Note{Code: "settings-unused", File: name, Text: "these settings are not used; to apply them, run edsctl in " + dir})
			}
		}
	}
	return notes
}
