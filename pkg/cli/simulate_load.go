package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// optionsFor completes the options of the run for one assignment.
func (o *simulateOptions) optionsFor(a *workspace.Assignment, shared *simulate.Options) *simulate.Options {
	out := a.SimulationOptions(shared)
	out.MetadataMatch = o.matchFor(a.Assignment)
	return out
}

// loadAssignments reads the assignments that the arguments name, or those with one name. Finding none is an error.
func (o *sourceOptions) loadAssignments(cmd *cobra.Command, env *Env, name string, args []string) ([]workspace.Assignment, error) {
	ws, err := o.openWorkspace(cmd, env)
	if err != nil {
		return nil, err
	}
	all, err := ws.Assignments(cmd.Context(), args)
	if err != nil {
		return nil, err
	}
	return named(cmd, all, name, args)
}

// named keeps the assignments with a name; all when it is empty.
func named(cmd *cobra.Command, all []workspace.Assignment, name string, args []string) ([]workspace.Assignment, error) {
	if len(all) == 0 {
		return nil, noneFound(cmd.Name(), counted(len(args), "path"))
	}
	if name == "" {
		return all, nil
	}
	var names []string
	var out []workspace.Assignment
	for _, r := range all {
		names = append(names, r.Name)
		if r.HasName(name) {
			out = append(out, r)
		}
	}
	if len(out) == 0 {
		return nil, noSuchName(name, names)
	}
	return out, nil
}

// loadFile reads the assignments in the file that a flag names.
func loadFile(ctx context.Context, env *Env, o *simulateOptions, name string) ([]workspace.Assignment, error) {
	c := o.flagConfig(env)
	c.ClusterFile = ""
	ws, err := workspace.Open(ctx, c)
	if err != nil {
		return nil, err
	}
	return ws.Assignments(ctx, []string{name})
}
