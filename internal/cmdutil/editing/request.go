package editing

import (
	"context"
	"errors"
	"sync"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Request is what a verb needs besides its arguments.
type Request struct {
	Cmd   *cobra.Command // declares the flags; hints repeat its name and those that were typed
	Env   *console.Process
	Flags *VerbOptions
	Scope *rewrite.Scope

	// Caller and simulation describe the client whose shares count.
	Caller     *whatif.CallerFlags
	Simulation *simulate.Options

	MaxBytes int64 // of the list of sync
	DryRun   bool  // nothing will be saved, so no file is locked
	Force    bool
	Verbose  bool

	// Previewer is the command to which hints add another --edit, if the scope is that of a preview.
	Previewer flagset.HintCommand
}

// editConsumer takes the new versions of the files, while these are still locked.
type editConsumer func([]*Planned) error

// Run applies a verb in memory, and calls use, which must have the results judged before it writes them.
// The verb and the flags must have been checked.
func (r *Request) Run(ctx context.Context, verb []string, use editConsumer) error {
	choice := r.Flags.choice(verb[0])
	if err := r.checkUnparsed(choice); err != nil {
		return err
	}

	if cluster, ok := weightedCluster(verb); ok {
		return r.runRouteShift(ctx, r.Scope.RoutedName(ctx, cluster), verb[2], use)
	}
	if verb[0] == "replace" {
		return r.runReplace(ctx, verb[1], verb[2], use)
	}
	return r.runVerb(ctx, verb[0], verb[1:], func(edits []*Planned) error {
		for _, e := range edits {
			e.statesOutage = e.statesOutage || statesOutage(verb)
		}
		return use(edits)
	})
}

// runVerb applies a verb to the assignments that the flags and its selectors choose.
func (r *Request) runVerb(ctx context.Context, verb string, args []string, use editConsumer) error {
	newPlanner := func(args []string) (planner, error) { return r.planner(ctx, verb, args) }
	plan, err := newPlanner(args)
	if err != nil {
		return err
	}
	selectors, err := parseSelectors(selectorArgs(verb, args))
	if err != nil {
		return exit.UsageError(err)
	}
	return r.applyTo(ctx, verb, selectors, plan.withClusterNames(selectors, args, newPlanner), use)
}

// applyTo opens the files in which the selectors match, and edits them.
func (r *Request) applyTo(ctx context.Context, verb string, selectors rewrite.Selectors, plan planner, use editConsumer) (err error) {
	chosen, warnings, err := r.Flags.choice(verb).Files(ctx, r.Scope, selectors)
	defer func() { err = explainLeftOut(err, warnings) }()
	if errors.Is(err, rewrite.ErrNoAssignment) {
		return inputs.NoneFound("edit", r.Scope.Name())
	}
	if err != nil {
		return explainChoice(err)
	}

	linked := verb != "rename" // a cluster in another file cannot follow a new name until this file is written
	files, err := r.open(ctx, chosen.Files, linked)
	if err != nil {
		return err
	}
	defer files.unlock()

	targets, err := r.targets(files, chosen.Choice, selectors)
	if err != nil {
		return err
	}
	return r.apply(ctx, targets, plan.withWarnings(warnings), use)
}

// targets decides what depends on all the open files.
func (r *Request) targets(files editedFiles, choice rewrite.Choice, selectors rewrite.Selectors) ([]editTarget, error) {
	choice, err := choice.Settle(files.originals(), selectors)
	if err != nil {
		return nil, explainChoice(err)
	}
	simulation := *r.Simulation
	if err := whatif.ResolveNodeLocality(&simulation, files.assignments()); err != nil {
		return nil, err
	}

	settings := r.settings(&simulation)
	shortLabels := sync.OnceValue(func() hostfield.ShortLabels { return choice.ShortLabels(files.originals(), selectors) })
	return grouping.Map(files, func(t *OpenFile) editTarget {
		return editTarget{OpenFile: t, choice: choice, settings: settings, shortLabels: shortLabels}
	}), nil
}

func (r *Request) settings(shared *simulate.Options) rewrite.Settings {
	return func(a *workspace.Assignment) *simulate.Options { return r.Caller.OptionsFor(a, shared) }
}
