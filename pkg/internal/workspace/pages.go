package workspace

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/admindump"
)

// findWithPages is Find, but also takes the saved admin pages in directories.
func (w *Workspace) findWithPages(ctx context.Context, args []string) ([]*input.File, error) {
	w.scope.Add(args...)
	c := w.config
	c.Input.Include = slices.Concat(c.Input.Include, admindump.PageGlobs())
	return c.Find(ctx, args)
}
