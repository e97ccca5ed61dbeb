package revision

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/gittree"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/placeholder"
)

// Unmerged is what keeps the new side from being the result of merging the working tree into the base.
type Unmerged struct {
	BaseName string
	// Conflicts are the files that cannot be merged. They are compared with their version in the merge base.
	Conflicts []string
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
	o.Base = merge.Before
	o.Config.Input.Tree = merge.After
	return unmerged, o.rereadVariables(ctx)
}

// mayRead reports whether an absolute path is named like configuration or a template of it, and is not excluded.
func (o *Options) mayRead(path string) bool {
	isNamedSo := input.HasExtension(path) || placeholder.MatchesSourceGlobs(filepath.Base(path)) || input.Match(o.Config.Input.Include, o.Base.Rel(path))
	return isNamedSo && !o.isExcluded(path)
}
