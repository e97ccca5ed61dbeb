package cli

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/read/checkout"
)

// renderingOptions are the commands whose outputs are inputs.
type renderingOptions struct {
	commands []rendering.Command
}

func (o *renderingOptions) bindRender(cmd *cobra.Command) {
	const help = "run a program such as helm or kustomize, and read its output instead of the files that it uses (repeatable)"
	flagset.ListVar(cmd.Flags(), &o.commands, "render", "[NAME=]COMMAND", help, rendering.Parse)
	flagset.NoEnv(cmd.Flags(), "render") // a repository must not choose a program to run
}

// runRenderings runs the commands in a copy of the checkout.
func (o *inputOptions) runRenderings(ctx context.Context) (rendering.Outputs, error) {
	if len(o.commands) == 0 {
		return nil, nil
	}
	commands := slices.Clone(o.commands)
	rendering.AssignNames(commands)

	defer console.DelayExit(ctx)()
	root := new(checkout.Scope).Of("any file") // of the working directory
	rendered, err := o.siteIn("").RunInCopy(ctx, commands, root)
	if err != nil {
		return nil, fmt.Errorf("--render: %w", err)
	}
	return rendered, rendered.Err()
}

func (o *inputOptions) siteIn(dir string) rendering.Site {
	return rendering.Site{Catalog: rendering.NewCatalog(input.Disk(nil), dir, nil), Dir: dir, MaxBytes: o.maxBytes}
}
