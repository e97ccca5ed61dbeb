package revision

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/rendering"
)

// Checkout is what git knows about a change. Its names are relative to the working directory.
type Checkout struct {
	// Changed are the files anywhere in the repository that may differ, except for those that the project excludes and
	// those that were read as settings of the run.
	Changed  []string
	Catalogs [2]*rendering.Catalog // of the old and the new side
	// Origins has the old names of the files that were moved into the compared paths, by their new names.
	Origins map[string]string
	// Omitted are the changed files outside a sparse checkout, which neither side has.
	Omitted []string
	// InScope reports whether a file or directory overlaps with the paths that are compared.
	InScope func(name string) bool
	// IsSetting reports whether a file was read as a setting of the run.
	IsSetting func(name string) bool
	Unmerged  Unmerged
}

func (o *Options) describeCheckout(ctx context.Context, changes gittree.Changes) Checkout {
	c := Checkout{InScope: o.inScope}
	settings := slices.Concat(o.envFileNames(), changes.Submodules, []string{o.Config.ClusterFile})
	isSetting := grouping.Set(settings, o.Base.Abs)
	c.IsSetting = func(name string) bool { return isSetting[o.Base.Abs(name)] }
	changed := slices.Compact(slices.Sorted(slices.Values(slices.Concat(changes.Files, changes.Untracked))))
	for _, path := range changed {
		if !o.isExcluded(path) && !isSetting[path] {
			c.Changed = append(c.Changed, o.Base.Rel(path))
		}
	}
	c.Omitted = grouping.Map(slices.DeleteFunc(slices.Clone(changes.Omitted), o.isExcluded), o.Base.Rel)
	c.Origins = o.origins(ctx, c.Changed, changes.RenamedFrom)

	names := func() []string {
		return slices.DeleteFunc(append(o.Base.Names(), changed...), func(path string) bool { return !rendering.IsBundleFile(path) || o.isExcluded(path) })
	}
	c.Catalogs[0] = rendering.NewCatalog(o.Base, "", names)
	c.Catalogs[1] = rendering.NewCatalog(o.Config.Input.Tree, "", names)
	return c
}

// origins returns the old names of the files that were moved into the paths, by their new names.
func (o *Options) origins(ctx context.Context, changed []string, renamedFrom map[string]string) map[string]string {
	if o.isWholeCheckout() {
		return nil
	}

	change := fileMoves{Old: o.Base, New: o.Config.Input.Tree, Files: changed, RenamedFrom: map[string]string{}}
	for to, from := range renamedFrom {
		change.RenamedFrom[o.Base.Rel(to)] = o.Base.Rel(from)
	}
	return change.Origins(ctx, o.inScope)
}

func (o *Options) updatedSubmodules(changes gittree.Changes) (names []string) {
	for _, module := range changes.Submodules {
		name := o.Base.Rel(module)
		isInPaths := slices.ContainsFunc(o.Paths, func(path string) bool { return contains(o.Base.Abs(path), module) })
		if isInPaths && !o.Config.Input.Exclude(name) {
			names = append(names, name)
		}
	}
	return names
}

func (o *Options) inScope(name string) bool {
	path := o.Base.Abs(name)
	return !o.isExcluded(path) && slices.ContainsFunc(o.Paths, func(arg string) bool { return overlaps(o.Base.Abs(arg), path) })
}

// isExcluded reports whether the settings exclude an absolute path, or a directory around it.
func (o *Options) isExcluded(path string) bool {
	root := o.Base.Abs(o.Base.Root())
	for ; contains(root, path) && path != root; path = filepath.Dir(path) {
		if o.Config.Input.Exclude(o.Base.Rel(path)) {
			return true
		}
	}
	return false
}

// overlaps reports whether an absolute argument, which may be a glob, names a path, something inside it or a directory around it.
func overlaps(arg, path string) bool {
	if contains(arg, path) || contains(path, arg) {
		return true
	}

	glob := filepath.ToSlash(arg)
	isPlain := !strings.ContainsAny(glob, `*?[{\`)
	return !isPlain && input.Match([]string{glob, glob + "/**"}, filepath.ToSlash(path))
}

// contains reports whether one absolute path is the other, or a directory around it.
func contains(dir, path string) bool {
	separator := string(filepath.Separator)
	rest, hasPrefix := strings.CutPrefix(path, strings.TrimSuffix(dir, separator))
	return hasPrefix && (rest == "" || strings.HasPrefix(rest, separator))
}
