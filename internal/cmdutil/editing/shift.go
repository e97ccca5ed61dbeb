package editing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/task/edit/solver"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// shiftPlanner returns the function that shifts traffic between the endpoints of a file.
func (r *Request) shiftPlanner(args []string) (planner, error) {
	selection, selectorErr := selector.Parse(args[0])
	share, err := solver.ParseShare(args[1])
	if err == nil && (share == 0 || share == 1) {
		err = hint.Errorf("a share of %s needs a weight of 0, which is not valid; use drain or remove", args[1])
		err = hint.With(err, r.drainHints(args[0], share)...)
	}
	if err := cmp.Or(selectorErr, err); err != nil {
		return nil, exit.UsageError(fmt.Errorf("shift: %w", err))
	}
	return func(t editTarget) (*Planned, error) {
		request := &rewrite.Shift{Selector: selection, Share: share, Settings: t.PlanningSettings(t.settings)}
		e, err := r.plan(t, t.ShiftVerb(request))
		if err != nil {
			return nil, r.shiftError(err, args[0], args[1], request.HasFraction)
		}
		e.shares = request.Outcomes
		if request.Drained {
			n := diag.Notef("still-drained", "the hosts stay drained; to send them this share, run: %s", r.commandLine("undrain", args[0]))
			e.remarks = []rewrite.Remark{{Note: n}}
		}
		if len(request.Unfollowed) > 0 {
			e.remarks = append(e.remarks, unfollowedWarning(request.Unfollowed))
		}
		return e, t.CheckComputedWeights(e.Data)
	}, nil
}

func unfollowedWarning(routes []string) rewrite.Remark {
	const format = "this share does not hold for routes that select subsets (%s); to move their requests between subsets, change those routes"
	return rewrite.Warning(diag.Notef("unfollowed-routes", format, phrase.List(grouping.Distinct(routes), phrase.Few)))
}

// drainHints returns the command that gives a selection none or all of the traffic, if there is one.
func (r *Request) drainHints(selection string, share float64) []string {
	if share == 0 {
		return []string{"to send them no traffic, run: " + r.commandLine("drain", selection)}
	}

	s, _ := selector.Parse(selection) // the caller reports the error
	others := selector.Complement(s)
	if len(others) == 0 {
		return nil
	}
	return []string{"to send them all traffic, drain the others: " + r.commandLine("drain", others...)}
}

const localityModeHint = "say whether the cluster uses locality weights with --locality-weighted or --locality-weighted=false, or give it with --cluster FILE"

func (r *Request) shiftError(err error, selection, share string, hasFraction bool) error {
	if unreachable, ok := errors.AsType[*solver.UnreachableError](err); ok {
		hints := slices.Concat(subsetHints(unreachable.Subset, hasFraction), unreachable.Notes)
		if unreachable.DependsOnMode {
			hints = []string{localityModeHint}
		}
		if rejected := unreachable.Rejected; rejected != nil && r.Verbose {
			hints = []string{rejected.Client + " reports: " + phrase.ClientMessage(rejected.Message)}
		}
		return exit.WithCode(exit.Findings, hint.With(fmt.Errorf("cannot give %s a share of %s: %w", selection, share, err), hints...))
	}
	return err
}

// subsetHints names the route that decides which subsets get requests, if one does. s may be nil.
func subsetHints(s *simulate.Subset, hasFraction bool) []string {
	switch {
	case s == nil || s.Route == "":
		return nil
	case hasFraction:
		return []string{"route " + s.Route + " selects the subsets; change that fraction, or shift within one subset with --metadata-match KEY=VALUE"}
	case len(s.Parts) == 0:
		return []string{"route " + s.Route + " selects one subset; give it weights for several, or shift within another subset with --metadata-match KEY=VALUE"}
	}
	return []string{"route " + s.Route + " selects the subsets; change its weights, or shift within one subset with --metadata-match KEY=VALUE"}
}

// weightedCluster returns the NAME of "shift cluster=NAME", which selects a cluster of a route instead of endpoints.
func weightedCluster(verb []string) (string, bool) {
	name, ok := strings.CutPrefix(verb[1], "cluster=")
	return name, ok && verb[0] == "shift" && !strings.Contains(name, ",")
}

// runRouteShift sets the weights of the routes that split their requests between a cluster and others.
func (r *Request) runRouteShift(ctx context.Context, cluster, percent string, use editConsumer) (err error) {
	if err := flagset.RefuseFlags(r.Cmd.Flags(), "has no effect on the weights of a route", editClientFlags...); err != nil {
		return err
	}
	share, err := solver.ParseShare(percent)
	if err != nil {
		return exit.UsageError(fmt.Errorf("shift: %w", err))
	}

	choice := r.Flags.choice("shift")
	chosen, warnings, err := choice.RouteFiles(ctx, r.Scope, cluster)
	defer func() { err = explainLeftOut(err, warnings) }()
	if err != nil {
		return explainChoice(err)
	}

	files, err := r.open(ctx, chosen, false)
	if err != nil {
		return err
	}
	defer files.unlock()

	targets, err := r.targets(files, choice, nil)
	if err != nil {
		return err
	}

	plan := planner(func(t editTarget) (*Planned, error) {
		if err := choice.CheckRoutes(t.File, cluster); err != nil {
			return nil, explainChoice(err)
		}
		edited, err := t.ShiftRoutes(cluster, share, choice.AllowsRoute)
		if err != nil {
			return nil, r.shiftError(fmt.Errorf("%s: %w", t.Name, err), "cluster="+cluster, percent, false)
		}

		t.linked = nil // no assignment changes, and only this reading of the file knows that its routes do
		unchecked := diag.Notef("hosts-unchecked", "the hosts of these clusters were not checked; 'edsctl simulate --routes' shows whether they can take the requests")
		return &Planned{Edited: edited, Target: t, remarks: []rewrite.Remark{{Note: unchecked}}}, nil
	})
	return r.apply(ctx, targets, plan.withWarnings(warnings), use)
}
