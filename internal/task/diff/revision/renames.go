package revision

import (
	"bytes"
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/rendering"
)

// This file lets the settings of the base follow the files that a change renames.

// folderMove is the old and the new name of a directory, both absolute.
type folderMove struct{ from, to string }

// moveBehind returns the outermost directories whose renaming explains the move of a file.
func moveBehind(oldPath, newPath string) folderMove {
	m := folderMove{filepath.Dir(oldPath), filepath.Dir(newPath)}
	for m.from != m.to && filepath.Base(m.from) == filepath.Base(m.to) {
		m = folderMove{filepath.Dir(m.from), filepath.Dir(m.to)}
	}
	return m
}

// oldPath returns the path that a file in the moved directory had.
func (m folderMove) oldPath(path string) string {
	return filepath.Join(m.from, strings.TrimPrefix(path, m.to))
}

// followExcluded excludes the files of a folder that the change renames together with its entry in exclude. A folder that ends
// up in an environment is deployed, and so is not followed.
func (o *Options) followExcluded(ctx context.Context, changes gittree.Changes) {
	was := o.Config.Settings
	now, err := o.newSettings(ctx)
	if err != nil || was == nil || now == nil || slices.Equal(was.Exclude, now.Exclude) { // configs reports the error
		return
	}

	changed := o.changedNames(changes)
	isNewlyExcluded := func(name string) bool { return now.Excluded(name) && !was.Excluded(name) && o.isNew(name) }
	isListed := func(name string) bool { return len(was.ListingsOf(name))+len(now.ListingsOf(name)) > 0 }
	deployed := grouping.Where(changed, func(name string) bool { return isNewlyExcluded(name) && isListed(name) })

	candidates := grouping.Where(changed, func(name string) bool { return was.Excluded(name) || now.Excluded(name) })
	var moves []folderMove
	for to, from := range (fileMoves{Old: o.Base, New: o.Config.Input.Tree, Files: candidates}).Origins(ctx, isNewlyExcluded) {
		moves = append(moves, moveBehind(o.Base.Abs(from), o.Base.Abs(to)))
	}
	moves = slices.DeleteFunc(grouping.Distinct(moves), func(m folderMove) bool {
		return slices.ContainsFunc(deployed, func(name string) bool { return contains(m.to, o.Base.Abs(name)) })
	})

	isExcluded := o.Config.Input.Exclude
	o.Config.Input.Exclude = func(name string) bool {
		wasExcluded := func(m folderMove) bool {
			path := o.Base.Abs(name)
			return contains(m.to, path) && was.Excluded(o.Base.Rel(m.oldPath(path)))
		}
		return isExcluded(name) || slices.ContainsFunc(moves, wasExcluded) && isNewlyExcluded(name)
	}
}

// changedNames returns the files that may differ, relative to the working directory.
func (o *Options) changedNames(changes gittree.Changes) []string {
	return grouping.Map(grouping.Distinct(slices.Concat(changes.Files, changes.Untracked)), o.Base.Rel)
}

// markRenamedInputs finds the commands that fail on the new side, although the change only renames their files.
func (o *Options) markRenamedInputs(ctx context.Context, s *Sides, changes gittree.Changes) {
	for i, c := range o.Commands {
		if failure := s.New.Config.Renderings[i].Excused; failure != nil {
			failure.IsFromRename = o.onlyRenamesInputs(ctx, c, s.Old.Config.Renderings[i], o.changedNames(changes))
		}
	}
}

// onlyRenamesInputs reports whether some paths of a command are gone, each has an exact copy under a new name, and none of the
// command's other files has changed.
func (o *Options) onlyRenamesInputs(ctx context.Context, c rendering.Command, old *rendering.Output, changed []string) bool {
	paths := grouping.Map(c.Paths(), func(name string) string { return o.Base.Rel(o.Base.Abs(name)) })
	gone := grouping.Where(paths, func(name string) bool {
		_, err := o.Config.Input.Tree.Stat(name)
		return err != nil && !o.isNew(name)
	})

	isEdited := func(name string) bool {
		isRenamed := slices.ContainsFunc(gone, func(dir string) bool { return isAtOrBelow(dir, name) })
		isInput := rendering.Outputs{old}.Use(name) || slices.Contains(paths, name)
		return isInput && !isRenamed && !o.isCopy(ctx, name, name) // git also lists a file that was only touched
	}
	if len(gone) == 0 || slices.ContainsFunc(changed, isEdited) {
		return false
	}

	added := grouping.Where(changed, o.isNew)
	return grouping.Every(gone, func(name string) bool { return o.hasCopy(ctx, name, filesIn(name, changed), added) })
}

// hasCopy reports whether some added files are a copy of an old file or directory. files are those of filesIn.
func (o *Options) hasCopy(ctx context.Context, name string, files, added []string) bool {
	if len(files) == 0 {
		return false
	}

	return slices.ContainsFunc(added, func(candidate string) bool {
		newName, endsAlike := strings.CutSuffix(candidate, files[0])
		isCopied := func(file string) bool { return o.isCopy(ctx, path.Join(name, file), path.Join(newName, file)) }
		return endsAlike && isCopied(files[0]) && slices.Equal(filesIn(newName, added), files) && grouping.Every(files, isCopied)
	})
}

// filesIn returns those of some names that are at or below a path, sorted and without that path.
func filesIn(dir string, names []string) (files []string) {
	for _, name := range names {
		if isAtOrBelow(dir, name) {
			files = append(files, strings.TrimPrefix(name, dir))
		}
	}
	slices.Sort(files)
	return files
}

func isAtOrBelow(dir, name string) bool { return name == dir || strings.HasPrefix(name, dir+"/") }

// isCopy reports whether a file of the base and one of the new side have the same content.
func (o *Options) isCopy(ctx context.Context, oldName, newName string) bool {
	was, oldErr := o.Base.ReadFile(ctx, oldName, input.DefaultMaxBytes)
	now, newErr := o.Config.Input.Tree.ReadFile(ctx, newName, input.DefaultMaxBytes)
	return oldErr == nil && newErr == nil && bytes.Equal(was, now)
}
