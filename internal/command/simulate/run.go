package simulate

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// simulateRun is the checked flags of simulate. Only settleChanges changes it once it is built.
type simulateRun struct {
	*simulateOptions
	cmd      *cobra.Command
	env      *console.Process
	compiled []*assertion.Assertion
	previews []*editing.Preview // one for each --edit
	settings *simulate.Options  // what all subjects start from
}

func runSimulate(cmd *cobra.Command, env *console.Process, o *simulateOptions, args []string) error {
	args = o.Live.WithServer(args)
	if len(args) == 0 && len(o.callerFiles) == 0 {
		args = env.AssumeDirectory()
	}
	previews, err := o.parseEdits(cmd, env, args)
	if err != nil {
		return err
	}

	set, err := o.openArguments(cmd, env, args)
	if err != nil {
		return err
	}
	r, err := newSimulateRun(cmd, env, o, set, previews)
	if err != nil {
		return set.NewOutcome().Exit(err)
	}

	loaded, err := r.loadEdited(set)
	if err == nil {
		err = r.checkAgainstFiles(set.Names, loaded.involved)
	}
	if err == nil {
		err = r.settleChanges(loaded)
	}
	if err != nil {
		return r.finish(loaded.gaps, loaded.result, err)
	}
	outcome, err := r.runPlan(loaded.subjects)
	if err == nil && outcome.Failure == "" { // a run that fails anyway has its answer
		err = cmp.Or(loaded.unsimulated, unseenOutageError(loaded.outage, outcome.Results))
	}
	if err != nil {
		return r.finish(loaded.gaps, loaded.result, err)
	}
	return r.report(loaded, outcome)
}

// openArguments opens the paths, the files of the callers and the renderings.
func (o *simulateOptions) openArguments(cmd *cobra.Command, env *console.Process, args []string) (*inputs.Set, error) {
	mesh, err := o.resolveCallers(cmd)
	if err != nil {
		return nil, err
	}

	request := inputs.Request{Args: args, Singles: o.callerPaths(), Istio: mesh, ReportsNoCluster: true, OmitsEnvironments: len(o.edits) > 0}
	if !o.UsesRoutes() {
		request.ReportsUnread = o.ClusterFile == "" // the listeners do not matter then
		request.Focus = o.name
		request.NeedsSubsets = !cmd.Flags().Changed("metadata-match")
	}
	set := o.Open(cmd, env, request)
	if err := o.CheckHeader(cmd.Flags(), set.OnlyFiles); err != nil {
		return nil, err
	}
	return set.WithRenderings()
}

func newSimulateRun(cmd *cobra.Command, env *console.Process, o *simulateOptions, set *inputs.Set, previews []*editing.Preview) (*simulateRun, error) {
	if err := o.check(set.Names); err != nil {
		return nil, err
	}

	compiled, err := whatif.CompileAssertions("--assert", o.assertions)
	if err != nil {
		return nil, err
	}
	if err := o.checkAssertionsReadFailures(); err != nil {
		return nil, err
	}

	settings, err := o.simulationSettings(cmd, env)
	if err != nil {
		return nil, err
	}
	if o.compare && len(previews) == 0 && !scenario.HasWhatIfs(settings) {
		return nil, hint.With(exit.Usagef("--compare: there is nothing to compare"), "add a what-if, such as --fail zone=a")
	}
	return &simulateRun{simulateOptions: o, cmd: cmd, env: env, compiled: compiled, previews: previews, settings: settings}, nil
}

// settleChanges decides what each --fail means, once for all subjects.
func (r *simulateRun) settleChanges(loaded loadedSubjects) error {
	if err := r.SettleFailures(loaded.involved); err != nil {
		return err
	}

	r.settings.Changes = r.Changes()
	for _, s := range loaded.subjects {
		s.Options.Changes = r.settings.Changes
		if s.Unedited != nil {
			s.Unedited.Options.Changes = r.settings.Changes
		}
	}
	return nil
}

// manyRequests is a number of simulated requests that takes several seconds.
const manyRequests = 1e8

func (r *simulateRun) runPlan(subjects []scenario.Subject) (*scenario.Outcome, error) {
	plan, err := r.plan(r.cmd.Flags(), r.compiled)
	if err != nil {
		return nil, err
	}
	if total := float64(r.requests) * float64(len(subjects)); total >= manyRequests {
		console.PrintFacts(r.env.Stderr, fmt.Sprintf("note: simulating %.0f requests, which may take a long time", total), "exact shares do not need --requests")
	}

	progress := console.NewProgress(r.env, "simulating")
	defer progress.Finish()
	plan.Progress = progress.Set

	r.keepOwnHosts(plan, subjects)
	outcome, err := plan.Run(r.cmd.Context(), subjects)
	if !errors.Is(err, lb.ErrLimit) {
		// Some parts of a report are left out after an error, which a spent budget must not cause silently.
		err = cmp.Or(r.settings.Budget.Check(0), err)
	}
	if scenario.IsMistake(err) {
		return nil, exit.UsageError(err)
	}
	return outcome, err
}

// finish prints the gaps and returns the result of the command. stopped is the error that ended it early, or nil.
func (r *simulateRun) finish(gaps inputs.Gaps, result *output.Outcome, stopped error) error {
	r.ListSkipped(r.env, gaps.Skipped)
	gaps.Notes = r.ShownNotes(gaps.Notes)
	gaps.PrintNotes(r.env, flagset.AdviceFor(r.cmd))
	return result.Exit(stopped)
}
