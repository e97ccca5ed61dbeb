package cli

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/config"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/revision"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/gittree"
	"github.com/edsctl/edsctl/pkg/internal/task/impact"
)

// resolveRevision makes the base revision and the working tree the sides of the run.
func (r *diffRun) resolveRevision(ctx context.Context, c workspace.Config, paths []string) error {
	sides, err := revision.Resolve(ctx, revision.Options{
		Base: r.revision, BaseName: r.base, Paths: paths,
		Config: c, EnvFiles: r.variables.envFiles, Overrides: r.variables.vars,
		Commands: r.commands, DelayExit: delayExit,
	})
	if errors.As(err, new(revision.NotFileError)) {
		return usageError(err)
	}
	if err != nil {
		return err
	}

	r.sides[0] = diffSide{Side: sides.Old, name: r.base, whole: true}
	r.sides[1] = diffSide{Side: sides.New, name: "working tree", whole: true}
	r.submodules = sides.Submodules
	r.checkout = &impact.Checkout{Checkout: sides.Checkout, Gated: r.gated(), KeepTemplates: r.gateMode() == impact.LimitOnly}
	return nil
}

// openRevision opens --base. The project's settings then come from that revision, so that a change cannot approve itself or
// exclude its own files.
func (o *diffOptions) openRevision(cmd *cobra.Command, env *Env) (err error) {
	o.revision, err = gittree.Open(cmd.Context(), o.base, input.Disk(env.Stdin))
	if err != nil {
		return fmt.Errorf("--base: %w", err)
	}

	env.projectConfig = sync.OnceValues(func() (*config.File, error) {
		known := config.Known{Rules: ruleIDs(), Flags: projectFlags(cmd.Root()), PathFlags: pathFlags()}
		return revision.Project(cmd.Context(), o.revision, o.base, known)
	})
	return nil
}
