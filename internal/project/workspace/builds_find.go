package workspace

import (
	"context"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/internal/project/kustomize"
)

// kustomizationsAround returns the files of the project's kustomizations, and of those among the inputs. The inputs that are not
// named are all the files in the directories among args.
func (w *Workspace) kustomizationsAround(ctx context.Context, reader *kustomize.Reader, args []string, inputs []*input.File) []string {
	names := grouping.Where(grouping.Map(inputs, func(in *input.File) string { return in.Name }), kustomize.IsFile)
	starts := outermost(args, inputs)
	if len(names) > 0 || w.config.Change != nil || w.isBelowKustomization(reader, starts) {
		starts = append(starts, "any") // an overlay may lie in the current project
	} else if !w.mayBeServed(inputs) {
		return nil
	}

	var walked []string
	if slices.ContainsFunc(inputs, func(in *input.File) bool { return !in.Named }) {
		walked = args
	}
	arguments := grouping.Map(starts, func(name string) project.Argument { return project.Argument{Name: name} })
	for _, file := range w.projects.Around(ctx, arguments, walked, kustomize.IsFile).Names {
		if !w.isInExcluded(file) {
			names = append(names, w.scope.Abs(file))
		}
	}
	return names
}

// outermost returns the names of some inputs. Those that were found in a directory among args become one name in it.
func outermost(args []string, inputs []*input.File) []string {
	isArgument := grouping.Set(args, path.Clean)
	return grouping.Distinct(grouping.Map(inputs, func(in *input.File) string {
		for name := in.Name; !in.Named && name != path.Dir(name); name = path.Dir(name) {
			if isArgument[path.Dir(name)] {
				return path.Join(path.Dir(name), "any")
			}
		}
		return in.Name
	}))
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
