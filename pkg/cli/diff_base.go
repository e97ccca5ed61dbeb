package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/config"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/moved"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/gittree"
)

// revisionSides returns the base revision and the working tree as sides, and the submodules in them that were updated.
func (r *diffRun) revisionSides(ctx context.Context, c workspace.Config, paths []string) (sides [2]diffSide, submodules []string, err error) {
	if len(paths) == 0 {
		paths = []string{r.revision.Root()}
	}
	paths = slices.Clone(paths)
	for i, path := range paths {
		paths[i] = r.revision.Spelling(path)
	}
	c.ClusterFile = r.revision.Spelling(c.ClusterFile)
	changes, err := r.revision.Changes(ctx, slices.ContainsFunc(slices.Concat(paths, r.variables.fileNames()), r.isNew))
	if err != nil {
		return sides, nil, err
	}
	r.checkout = r.describeCheckout(c, paths, changes)
	excluded := c.Input.Exclude
	isUnchanged := r.revision.Unchanged(changes) // such a file is tracked, and this test needs no system call
	c.Input.Exclude = func(name string) bool { return excluded(name) || !isUnchanged(name) && !r.revision.Tracks(name) }
	c.Change = &workspace.Change{Old: r.revision, New: c.Input.Tree, InScope: r.checkout.InScope, IsUnchanged: isUnchanged}
	if slices.Contains(paths, r.revision.Root()) { // which spares the search a test of each file
		c.Change.InScope = func(string) bool { return true }
	}

	was, now := diffSide{name: r.base, config: c, whole: true}, diffSide{name: "working tree", config: c, whole: true}
	was.config.Input.Tree = r.revision
	was.config.Variables, err = r.oldVariables(ctx, changes)
	if err != nil {
		return sides, nil, err
	}
	if maps.Equal(was.config.Variables, now.config.Variables) {
		was.config.ParsedOnce = &workspace.ParsedOnce{IsUnchanged: isUnchanged}
		now.config.ParsedOnce = was.config.ParsedOnce
	}
	origins := r.origins(ctx, c.Input.Tree, paths, changes)
	r.checkout.Origins = origins
	for _, path := range slices.Concat(paths, r.hiddenDirectories(paths, changes.Files, c.Input.Exclude)) {
		if _, isLive := source.Parse(path); isLive || path == "-" {
			return sides, nil, usagef("--base compares files of the checkout, not %s", source.RedactURL(path))
		}
		if !r.revision.Tracks(path) {
			return sides, nil, hint.With(fmt.Errorf("%s: git has no version of it, because it is ignored, in a submodule or outside the checkout", path),
				"to compare generated files, generate both versions and give their two directories")
		}
		old := cmp.Or(origins[r.revision.Rel(r.revision.Abs(path))], path)
		inOld, inNew := names(ctx, was.config, old), names(ctx, now.config, path)
		if inOld {
			was.paths = append(was.paths, old)
		}
		if inNew || !inOld { // loading reports a path that neither side has
			now.paths = append(now.paths, path)
		}
	}
	r.addOrigins(&was, origins)
	for _, module := range changes.Submodules {
		inside := func(path string) bool { return contains(r.revision.Abs(path), module) }
		if name := r.revision.Rel(module); slices.ContainsFunc(paths, inside) && !excluded(name) {
			submodules = append(submodules, name)
		}
	}
	if c.ClusterFile != "" && r.isNew(c.ClusterFile) {
		was.config.ClusterFile = ""
	}
	sides = [2]diffSide{was, now}
	if len(r.commands) > 0 {
		err = r.renderRevisions(ctx, &sides)
	}
	if err == nil {
		c.Change.FindLoaders(ctx, sides[1].config, r.changedInPaths())
	}
	return sides, submodules, err
}

// changedInPaths returns the changed files that the paths include, with the old names of those that were moved there.
func (r *diffRun) changedInPaths() []string {
	changed := slices.DeleteFunc(slices.Clone(r.checkout.Changed), func(name string) bool { return !r.checkout.InScope(name) })
	return append(changed, slices.Sorted(maps.Values(r.checkout.Origins))...)
}

// origins returns the old names of the files that were moved into the paths, by their new names.
func (r *diffRun) origins(ctx context.Context, disk input.Tree, paths []string, changes gittree.Changes) map[string]string {
	if slices.Contains(paths, r.revision.Root()) {
		return nil
	}
	change := moved.Change{Old: r.revision, New: disk, Files: r.checkout.Changed, RenamedFrom: map[string]string{}}
	for to, from := range changes.RenamedFrom {
		change.RenamedFrom[r.revision.Rel(to)] = r.revision.Rel(from)
	}
	return change.Origins(ctx, r.checkout.InScope)
}

// addOrigins extends the old side by moved files. It finds them through their directories, as the new side does, because a
// file that is named has to be Envoy's.
func (r *diffRun) addOrigins(was *diffSide, origins map[string]string) {
	wanted := map[string]bool{}
	var dirs []string
	for _, name := range origins {
		if !r.checkout.InScope(name) && !slices.Contains(was.paths, name) {
			dirs = append(dirs, path.Dir(name))
		}
		wanted[r.revision.Abs(name)] = true
	}
	if len(dirs) == 0 {
		return
	}
	slices.Sort(dirs)
	was.paths = append(was.paths, slices.Compact(dirs)...)
	excluded := was.config.Input.Exclude
	was.config.Input.Exclude = func(name string) bool {
		info, err := r.revision.Stat(name)
		isFile := err == nil && !info.IsDir()
		return excluded(name) || isFile && !wanted[r.revision.Abs(name)] && !r.checkout.InScope(name)
	}
}

// hiddenDirectories returns the directories such as .docker below the paths that have a changed file. The search for
// files skips them, so their changes would pass unseen.
func (r *diffRun) hiddenDirectories(paths, changed []string, excluded func(string) bool) (dirs []string) {
	roots := map[string]bool{}
	for _, path := range paths {
		roots[r.revision.Abs(path)] = true
	}
	for _, file := range changed {
		var hidden []string
		for dir := filepath.Dir(file); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if roots[dir] {
				dirs = append(dirs, hidden...)
				break
			}
			if name := r.revision.Rel(dir); excluded(name) {
				break
			} else if strings.HasPrefix(filepath.Base(dir), ".") {
				hidden = append(hidden, name)
			}
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// isNew reports whether the base revision lacks a path.
func (r *diffRun) isNew(path string) bool {
	_, err := r.revision.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// names reports whether a path or glob names anything on a side.
func names(ctx context.Context, c workspace.Config, path string) bool {
	if _, err := c.Input.Tree.Stat(path); err == nil {
		return true
	}
	files, _ := c.Find(ctx, []string{path}) // an error only says that there are none
	return len(files) > 0
}

// openRevision opens --base. The project's settings then come from that revision, so that a change cannot approve itself or
// exclude its own files.
func (o *diffOptions) openRevision(cmd *cobra.Command, env *Env) (err error) {
	o.revision, err = gittree.Open(cmd.Context(), o.base, input.Disk(env.Stdin))
	if err != nil {
		return fmt.Errorf("--base: %w", err)
	}
	env.projectConfig = sync.OnceValues(func() (*config.File, error) { return projectAt(cmd, o.revision, o.base) })
	return nil
}

// projectAt reads the project file that applies to the working directory in a revision. It returns nil if there is none.
func projectAt(cmd *cobra.Command, tree *gittree.Tree, revision string) (*config.File, error) {
	for dir := "."; ; dir = path.Join(dir, "..") {
		for _, base := range []string{config.ProjectFile, ".edsctl.yml"} {
			name := path.Join(dir, base)
			if info, err := tree.Stat(name); err != nil || !info.Mode().IsRegular() {
				continue
			}
			data, err := tree.ReadFile(cmd.Context(), name, input.DefaultMaxBytes)
			if err != nil {
				return nil, fmt.Errorf("%s in %s: %w", name, revision, err)
			}
			file, err := config.Parse(name, data, config.Known{Rules: ruleIDs(), Flags: projectFlags(cmd.Root()), PathFlags: pathFlags()})
			if err != nil {
				return nil, fmt.Errorf("in %s: %w", revision, err)
			}
			file.Dir = filepath.ToSlash(workspace.AbsPath(dir))
			return file, nil
		}
		if abs := tree.Abs(dir); abs == filepath.Dir(abs) {
			return nil, nil
		}
	}
}
