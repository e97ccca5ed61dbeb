package workspace

import (
	"context"

	"github.com/edsctl/edsctl/internal/files/gittree"
)

// CheckEnvironments fails if a path of an environment matches nothing, unless it may lie outside a sparse checkout.
func (w *Workspace) CheckEnvironments(ctx context.Context) error {
	return w.projects.CheckPaths(ctx, func(name string) bool { return gittree.IsSparse(ctx, w.scope.WorkTree(name)) })
}
