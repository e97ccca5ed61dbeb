package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/load/revision"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/checkout"
	"github.com/edsctl/edsctl/pkg/internal/task/diagnose"
)

// renderingOptions are the commands whose outputs are inputs.
type renderingOptions struct {
	commands []rendering.Command
	rendered rendering.Outputs // set by addRenderings
}

func (o *renderingOptions) bindRender(cmd *cobra.Command) {
	const help = "run a program such as helm or kustomize, and read its output instead of the files that it uses (repeatable)"
	listVar(cmd.Flags(), &o.commands, "render", "[NAME=]COMMAND", help, rendering.Parse)
	noEnv(cmd.Flags(), "render") // a repository must not choose a program to run
}

// addRenderings runs the commands in a copy of the checkout, and adds the names of their outputs to those of the other inputs.
func (o *inputOptions) addRenderings(ctx context.Context, names []string) ([]string, error) {
	if len(o.commands) == 0 {
		return names, nil
	}
	rendering.AssignNames(o.commands)
	defer delayExit(ctx)()
	var err error
	root := new(checkout.Scope).Of("any file") // of the working directory
	if o.rendered, err = o.siteIn("").RunInCopy(ctx, o.commands, root); err != nil {
		return nil, fmt.Errorf("--render: %w", err)
	}
	return slices.Concat(names, o.rendered.Names()), o.rendered.Err()
}

func (o *inputOptions) siteIn(dir string) rendering.Site {
	return rendering.Site{Catalog: rendering.NewCatalog(input.Disk(nil), dir, nil), Dir: dir, MaxBytes: o.maxBytes}
}

// nameEvidence adds the template and the object to the evidence in renderings.
func (o *renderingOptions) nameEvidence(report *diagnose.Report) {
	for _, cause := range report.Causes {
		for i, e := range cause.Evidence {
			cause.Evidence[i].File = o.rendered.Place(e.File, e.Line)
		}
	}
}

// checkSides checks the number of sides of a diff without --base. Renderings stand for those that no argument names.
func (o *renderingOptions) checkSides(args []string) error {
	sides := len(args)
	if sides < 2 {
		sides += len(o.commands)
	}

	switch {
	case sides != 2:
		return errors.New("needs two sides, OLD and NEW, or --base REV")
	case len(args) == 2 && args[0] == "-" && args[1] == "-":
		return errors.New("only one side can be standard input")
	}
	return nil
}

// argumentSides returns the sides of a diff without --base. For two directories, the commands run in each.
func (r *diffRun) argumentSides(ctx context.Context, c workspace.Config, args []string) ([2]diffSide, error) {
	if len(args) < 2 {
		return r.renderedSides(ctx, c, args)
	}

	sides := pathSides(c, args)
	if len(r.commands) == 0 {
		return sides, nil
	}
	if !sides[0].whole || !sides[1].whole {
		return sides, usagef("--render: needs --base, two directories to run in, or fewer than two other sides")
	}

	sites := [2]rendering.Site{r.siteIn(args[0]), r.siteIn(args[1])}
	err := revision.Render(ctx, r.commands, sites, &sides[0].Side, &sides[1].Side)
	return sides, err
}

// renderedSides returns the sides for fewer than two arguments. The outputs of the commands stand for the missing ones.
func (r *diffRun) renderedSides(ctx context.Context, c workspace.Config, args []string) ([2]diffSide, error) {
	names, err := r.addRenderings(ctx, args)
	if err != nil {
		return [2]diffSide{}, err
	}

	sides := pathSides(c, names)
	for i := range sides {
		if out := r.rendered.Named(sides[i].name); out != nil {
			sides[i].Config.Renderings = rendering.Outputs{out}
			sides[i].whole = true
		}
	}
	return sides, nil
}
