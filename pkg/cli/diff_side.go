package cli

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/pkg/internal/impact"
	"github.com/edsctl/edsctl/pkg/internal/source"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
)

// loadSides loads both sides in parallel.
func (r *diffRun) loadSides(ctx context.Context, env *Env) (before, after impact.Side, err error) {
	var sides [2]impact.Side
	var errs [2]error
	var wg sync.WaitGroup
	for i, arg := range r.args {
		wg.Go(func() { sides[i], errs[i] = loadSide(ctx, r.config, arg) })
	}
	wg.Wait()
	for _, side := range sides {
		if side.Inventory != nil {
			r.listSkipped(env, side.Skipped)
		}
	}
	if errs[0] != nil && errs[1] != nil && errs[0].Error() == errs[1].Error() {
		errs[1] = nil // of a flag, which both sides read
	}
	return sides[0], sides[1], errors.Join(errs[:]...)
}

// loadSide loads one side. Unlike simulate, diff cannot skip an unreadable file: its assignments would appear as added or removed.
func loadSide(ctx context.Context, c workspace.Config, arg string) (side impact.Side, err error) {
	ws, err := workspace.Open(ctx, c)
	if err != nil {
		return side, err
	}
	if side.Live, _ = source.Parse(arg); side.Live.Scheme == source.Kubernetes {
		side.Live.Scheme, side.Live.Names = source.Admin, kubeRef(arg).Names
	}
	side.Inventory, err = ws.Inventory(ctx, []string{arg})
	if err == nil && len(side.Assignments) == 0 && !slices.ContainsFunc(side.Proxies(), (*workspace.Proxy).HasRoutes) {
		err = noneFound("diff", "1 path")
	}
	return side, err
}
