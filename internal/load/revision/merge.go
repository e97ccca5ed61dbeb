package revision

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/gittree"
)

// Unmerged is what keeps the new side from being the result of merging the working tree into the base.
type Unmerged struct {
	BaseName string
	// Conflicts are the files that cannot be merged. They are compared with their version in the merge base.
	Conflicts []string
	// IsRendered says that nothing was merged, because renderers read whole checkouts. The old side is then the merge base.
	IsRendered bool
}

// mergeIntoBase replaces the working tree by the result of merging it, if the base has changes that HEAD lacks.
func (o *Options) mergeIntoBase(ctx context.Context, changes gittree.Changes) (Unmerged, error) {
	unmerged := Unmerged{BaseName: o.BaseName}
	ancestor, err := o.Base.Ancestor(ctx)
	if ancestor == nil || err != nil {
		return unmerged, err
	}

	if len(o.Commands) > 0 {
		unmerged.IsRendered = len(slices.DeleteFunc(o.Base.ChangedSince(ancestor), o.isExcluded)) > 0
		o.Base = ancestor
		return unmerged, nil
	}

	merge, err := o.Base.Merge(ctx, ancestor, changes)
	if err != nil {
		return unmerged, err
	}
	unmerged.Conflicts = grouping.Map(slices.DeleteFunc(merge.Conflicts, o.isExcluded), o.Base.Rel)
	o.Base = merge.Before
	o.Config.Input.Tree = merge.After
	return unmerged, o.rereadVariables(ctx)
}
