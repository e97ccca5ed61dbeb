package diff

import (
	"context"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/impact"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/revision"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// environmentLimits are what an environment asks of the gate, and what it gets.
type environmentLimits struct{ declared, applied gate.Limits }

// resolveLimits gives each environment its limits. A typed flag or a variable wins, then the environment, then the project.
func (o *gateOptions) resolveLimits(cmd *cobra.Command, env *console.Process) error {
	project, err := env.ProjectConfig()
	if err != nil {
		return exit.UsageError(err)
	}

	o.hasAssertions = cmd.Flags().Changed("base") && project != nil && len(project.Assertions) > 0
	o.environments = map[string]environmentLimits{}
	for _, e := range project.Declared() {
		limits := environmentLimits{applied: o.limits()}
		for _, name := range []string{"gate", "max-load", "max-shift"} {
			setting, isSet := e.Flags[name]
			if !isSet {
				continue
			}
			if err := fileflags.SetLimit(&limits.declared, name, setting.Text()); err != nil {
				return flagset.FlagValueError(setting.Where, setting.Text(), err)
			}
			if !flagset.IsExplicit(cmd.Flags().Lookup(name)) {
				_ = fileflags.SetLimit(&limits.applied, name, setting.Text()) // checked above
			}
		}
		o.environments[e.Name] = limits
	}
	return nil
}

// applySettings places the results in their environments, and adds the assertions that the change breaks.
func (r *diffRun) applySettings(env *console.Process, report *result.Report, before, after side.Side) error {
	o := impact.SettingsOptions{Declared: slices.Sorted(maps.Keys(r.environments)), ChecksAssertions: r.gated(), Name: r.name}
	if r.checkout != nil {
		o.Origins, o.IsWhole = r.checkout.Origins, r.isWhole
	}
	if err := impact.ApplySettings(report, before, after, o); err != nil {
		return exit.UsageError(err)
	}

	touched := map[string]bool{}
	for _, changed := range report.Results {
		for _, name := range changed.Environments {
			touched[name] = touched[name] || !changed.Same()
		}
	}
	for _, name := range o.Declared {
		if touched[name] {
			r.environments[name].noteLooser(env, name)
		}
	}
	return nil
}

// noteLooser says where a flag or a variable allows more than the environment does.
func (e environmentLimits) noteLooser(env *console.Process, name string) {
	note := func(flag string) {
		console.PrintLine(env.Stderr, "note: --%s replaces the stricter setting of environment %q", flag, name)
	}
	if e.declared.Mode == gate.Strict && e.applied.Mode == gate.Harm {
		note("gate")
	}
	if e.declared.MaxLoad != nil && *e.applied.MaxLoad > *e.declared.MaxLoad {
		note("max-load")
	}
	if e.declared.MaxShift != nil && *e.applied.MaxShift > *e.declared.MaxShift {
		note("max-shift")
	}
}

// noteNewCommands names the environments whose command the base does not have.
func (r *diffRun) noteNewCommands(ctx context.Context, env *console.Process) {
	if r.revision == nil {
		return
	}

	changed, _ := revision.Project(ctx, r.sides[1].Config.Input.Tree, "the working tree", r.known) // the sides have been read with it
	for _, e := range changed.Declared() {
		if e.Render != "" && e.Render != r.sides[0].Config.Settings.CommandOf(e.Name) {
			console.PrintLine(env.Stderr, "note: environment %q has a new command, which the gate does not run until %s has it", e.Name, r.base)
		}
	}
}
