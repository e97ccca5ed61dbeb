package workspace

import (
	"context"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/load/kustomize"
	"github.com/edsctl/edsctl/internal/load/project"
)

// kustomizationsAround returns the files of the project's kustomizations, and of those among the inputs.
func (w *Workspace) kustomizationsAround(ctx context.Context, reader *kustomize.Reader, inputs []string) (names []string) {
	names = slices.DeleteFunc(slices.Clone(inputs), func(name string) bool { return !kustomize.IsFile(name) })
	if len(names) == 0 && w.config.Change == nil && !w.isBelowKustomization(reader, inputs) {
		return nil
	}

	arguments := grouping.Map(append(slices.Clone(inputs), "any"), func(name string) project.Argument { return project.Argument{Name: name} })
	for _, file := range w.projects.Around(ctx, arguments, nil).Names {
		if kustomize.IsFile(file) && !w.isInExcluded(file) {
			names = append(names, w.scope.Abs(file))
		}
	}
	return names
}

// isBelowKustomization spares most projects the list of their files. Kustomize loads only files at or below a kustomization.
func (w *Workspace) isBelowKustomization(reader *kustomize.Reader, inputs []string) bool {
	isSeen := map[string]bool{}
	for _, name := range inputs {
		for dir := filepath.Dir(w.scope.Abs(name)); !isSeen[dir] && (len(isSeen) == 0 || w.isBelow(w.scope.Project(), dir)); dir = filepath.Dir(dir) {
			isSeen[dir] = true
			if reader.At(dir) != nil {
				return true
			}
		}
	}
	return false
}

// relativeName names a file from the working directory.
func (w *Workspace) relativeName(file string) string {
	name, err := filepath.Rel(w.scope.Abs("."), file)
	if err != nil {
		return file
	}
	return filepath.ToSlash(name)
}

// isInExcluded reports whether a file or a directory around it is excluded.
func (w *Workspace) isInExcluded(name string) bool {
	for ; path.Base(name) != ".." && name != path.Dir(name); name = path.Dir(name) {
		if w.isExcluded(name) {
			return true
		}
	}
	return false
}
