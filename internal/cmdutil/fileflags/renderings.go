package fileflags

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/load/rendering"
	"github.com/edsctl/edsctl/internal/read/checkout"
	"github.com/edsctl/edsctl/internal/read/input"
)

// renderingOptions are the commands whose outputs are inputs.
type renderingOptions struct {
	Commands []rendering.Command
}

func (o *renderingOptions) BindRender(cmd *cobra.Command) {
	const help = "run a program such as helm or kustomize, and read its output instead of the files that it uses (repeatable)"
	flagset.ListVar(cmd.Flags(), &o.Commands, "render", "[NAME=]COMMAND", help, rendering.Parse)
	flagset.NoEnv(cmd.Flags(), "render") // a repository must not choose a program to run
}

// RunRenderings runs the commands in a copy of the checkout.
func (o *Files) RunRenderings(ctx context.Context) (rendering.Outputs, error) {
	if len(o.Commands) == 0 {
		return nil, nil
	}
	commands := slices.Clone(o.Commands)
	rendering.AssignNames(commands)

	defer console.DelayExit(ctx)()
	root := new(checkout.Scope).Of("any file") // of the working directory
	rendered, err := o.SiteIn("").RunInCopy(ctx, commands, root)
	if err != nil {
		return nil, fmt.Errorf("--render: %w", err)
	}
	return rendered, rendered.Err()
}

func (o *Files) SiteIn(dir string) rendering.Site {
	return rendering.Site{Catalog: rendering.NewCatalog(input.Disk(nil), dir, nil), Dir: dir, MaxBytes: o.MaxBytes}
}
