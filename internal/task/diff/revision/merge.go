package revision

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// Unmerged is what keeps the new side from being the result of merging the working tree into the base.
type Unmerged struct {
	BaseName string
	// Conflicts are the files that cannot be merged. They are compared with their version in the merge base.
	Conflicts []string
	// HasOtherConflict says that git refuses the merge, but names no file.
	HasOtherConflict bool
	// HasOldGit says that nothing was merged, because git is too old for that. The old side is then the merge base.
	HasOldGit bool
}

// mergeIntoBase replaces the working tree by the result of merging it, if the base has commits that HEAD lacks.
func (o *Options) mergeIntoBase(ctx context.Context) (Unmerged, error) {
	unmerged := Unmerged{BaseName: o.BaseName}
	if !o.Base.IsAhead() {
		return unmerged, nil
	}

	merge, err := o.Base.Merge(ctx, func(path string) bool { return len(o.Commands) > 0 || o.mayRead(path) })
	if errors.Is(err, gittree.ErrOldGit) {
		unmerged.HasOldGit = true
		o.Base, err = o.Base.Ancestor(ctx)
		return unmerged, err
	}
	if err != nil {
		return unmerged, fmt.Errorf("cannot merge the working tree into %s: %w", o.BaseName, err)
	}

	unmerged.Conflicts = grouping.Map(slices.DeleteFunc(merge.Conflicts, o.isExcluded), o.Base.Rel)
	unmerged.HasOtherConflict = merge.HasOtherConflict
	if !o.isWholeCheckout() {
		if o.movedInBase, err = o.Base.Renames(ctx); err != nil {
			return unmerged, err
		}
	}
	o.Base = merge.Before
	o.Config.Input.Tree = merge.After
	return unmerged, o.rereadVariables(ctx)
}

// followBase extends the paths to where the base has moved their files, if the branch changes those or nothing is left of a path.
func (o *Options) followBase(ctx context.Context, changes gittree.Changes) {
	was, now := Side{Config: o.Config}, Side{Config: o.Config}
	was.Config.Input.Tree = o.Base
	isChanged := grouping.Set(changes.Files, o.Base.Abs)

	var kept, added []string
	for _, name := range o.Paths {
		arg := o.Base.Abs(name)
		isGone := len(o.movedInBase) > 0 && !was.has(ctx, name) && !now.has(ctx, name)
		before := len(added)
		for to, from := range o.movedInBase {
			switch {
			case !overlaps(arg, from), overlaps(arg, to), !isGone && !isChanged[to]:
			case from == arg:
				added = append(added, o.Base.Rel(to))
			case o.mayRead(from): // a file that is named has to be Envoy's
				added = append(added, o.Base.Rel(filepath.Dir(to)))
			}
		}
		if !isGone || len(added) == before {
			kept = append(kept, name)
		}
	}
	slices.Sort(added)
	o.Paths = grouping.Distinct(append(kept, added...))
}

// fetchMissing lets a partial clone fetch its files at once. Those outside the paths may never be read, so it can do without them.
func (o *Options) fetchMissing(ctx context.Context) error {
	if o.Base.FetchMissing(ctx, o.mayRead) == nil {
		return nil
	}
	return o.Base.FetchMissing(ctx, func(path string) bool { return o.mayRead(path) && o.inScope(path) })
}

// mayRead reports whether an absolute path is named like configuration or a template of it, and is not excluded.
func (o *Options) mayRead(path string) bool {
	isNamedSo := input.HasExtension(path) || placeholder.MatchesSourceGlobs(filepath.Base(path)) || input.Match(o.Config.Input.Include, o.Base.Rel(path))
	return isNamedSo && !o.isExcluded(path)
}
