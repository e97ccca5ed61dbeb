package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostselect"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

// editClientFlags are the flags of simulate that describe the client, and so apply to the shares of an edit.
var editClientFlags = []string{"lb-policy", "locality-weighted", "node-locality", "local-cluster", "metadata-match", "runtime", "resolve"}

func (o *editOptions) bindClient(cmd *cobra.Command) {
	all := &cobra.Command{}
	o.simulate.whatIfOptions.bind(all)
	for _, name := range editClientFlags {
		cmd.Flags().AddFlag(all.Flags().Lookup(name))
	}
	releaseUnused(all, cmd)
}

// shiftPlanner returns the function that shifts traffic between the endpoints of a file.
func (o *editOptions) shiftPlanner(paths []string, args []string) (planner, error) {
	selection, selectorErr := selector.Parse(args[0])
	share, err := rewrite.ParseShare(args[1])
	if err == nil && (share == 0 || share == 1) {
		err = fmt.Errorf("a share of %s needs a weight of 0, which is not valid; use drain or remove", args[1])
		err = hint.With(err, o.drainHints(paths, args[0], share)...)
	}
	if err := cmp.Or(selectorErr, err); err != nil {
		return nil, usageError(fmt.Errorf("shift: %w", err))
	}
	return func(t *editedFile) (*plannedEdit, error) {
		request := &rewrite.Shift{Selector: selection, Share: share, Settings: t.PlanningSettings(o.settings)}
		e, err := o.plan(t, t.ShiftVerb(request))
		if err != nil {
			return nil, o.shiftError(err, args[0], args[1])
		}
		e.shares = request.Outcomes
		if request.Drained {
			n := diag.Notef("still-drained", "the hosts stay drained; to send them this share, run: %s", o.commandLine(paths, "undrain", args[0]))
			e.remarks = []rewrite.Remark{{Note: n}}
		}
		return e, t.CheckComputedWeights(e.Data)
	}, nil
}

// drainHints returns the command that gives a selection none or all of the traffic, if there is one.
func (o *editOptions) drainHints(paths []string, selection string, share float64) []string {
	if share == 0 {
		return []string{"to send them no traffic, run: " + o.commandLine(paths, "drain", selection)}
	}

	s, _ := selector.Parse(selection) // the caller reports the error
	others := hostselect.Complement(s)
	if len(others) == 0 {
		return nil
	}
	return []string{"to send them all traffic, drain the others: " + o.commandLine(paths, "drain", others...)}
}

const localityModeHint = "say whether the cluster uses locality weights with --locality-weighted or --locality-weighted=false, or give it with --cluster FILE"

func (o *editOptions) shiftError(err error, selection, share string) error {
	if unreachable, ok := errors.AsType[*rewrite.UnreachableError](err); ok {
		hints := unreachable.Notes
		if unreachable.DependsOnMode {
			hints = []string{localityModeHint}
		}
		if r := unreachable.Rejected; r != nil && o.verbose > 0 {
			hints = []string{r.Client + " reports: " + phrase.ClientMessage(r.Message)}
		}
		return &codeError{exitFindings, hint.With(fmt.Errorf("cannot give %s a share of %s: %w", selection, share, err), hints...)}
	}
	return err
}

// weightedCluster returns the NAME of "shift cluster=NAME", which selects a cluster of a route instead of endpoints.
func weightedCluster(verb []string) (string, bool) {
	name, ok := strings.CutPrefix(verb[1], "cluster=")
	return name, ok && verb[0] == "shift" && !strings.Contains(name, ",")
}

// runRouteShift sets the weights of the routes that split their requests between a cluster and others.
func (o *editOptions) runRouteShift(cmd *cobra.Command, env *Env, scope *editScope, cluster, percent string) (err error) {
	if err := refuseFlags(cmd.Flags(), "has no effect on the weights of a route", editClientFlags...); err != nil {
		return err
	}
	share, err := rewrite.ParseShare(percent)
	if err != nil {
		return usageError(fmt.Errorf("shift: %w", err))
	}

	chosen := scope.where(func(f *workspace.File) bool {
		return slices.ContainsFunc(rewrite.RouteSplits(scope.ws.Editable(f).File, cluster), o.allowsRoute)
	})
	if scope.isSingle && scope.inputs[0].Name != input.Stdin { // which can be read only once
		scope.missing = workspace.MissingConfigNotes(scope.ws.LoadIfReferrer(cmd.Context(), scope.inputs[0]))
	}
	defer func() { err = explainLeftOut(err, scope.missing) }()

	if len(chosen) == 0 {
		return o.noRouteError(scope.name(), cluster)
	}
	files, err := o.open(cmd.Context(), env, scope, chosen, false)
	if err != nil {
		return err
	}
	defer files.unlock()

	plan := planner(func(t *editedFile) (*plannedEdit, error) {
		if err := o.checkRouteChoice(t, cluster); err != nil {
			return nil, err
		}
		edited, err := t.ShiftRoutes(cluster, share, o.allowsRoute)
		if err != nil {
			return nil, o.shiftError(fmt.Errorf("%s: %w", t.Name, err), "cluster="+cluster, percent)
		}

		unchecked := diag.Notef("hosts-unchecked", "the hosts of these clusters were not checked; 'edsctl simulate --routes' shows whether they can take the requests")
		return &plannedEdit{Edited: edited, file: t, remarks: []rewrite.Remark{{Note: unchecked}}}, nil
	})
	return o.apply(cmd.Context(), files, plan.withWarnings(scope.missing))
}

// routeNames returns the values of --name that choose a route.
func routeNames(s rewrite.RouteSplit) []string {
	return append(slices.Clip(s.Names), ":"+strconv.Itoa(s.Line))
}

func (o *editOptions) allowsRoute(s rewrite.RouteSplit) bool {
	return o.name == "" || slices.Contains(routeNames(s), o.name)
}

// checkRouteChoice fails if a file has no route with a weighted cluster, or several and no flag chooses among them.
func (o *editOptions) checkRouteChoice(t *editedFile, cluster string) error {
	var routes []string
	for _, s := range rewrite.RouteSplits(t.File.File.File, cluster) {
		if o.allowsRoute(s) {
			routes = append(routes, strings.Join(routeNames(s), " "))
		}
	}

	if len(routes) == 0 {
		if i := slices.IndexFunc(t.Resources, func(r *eds.Resource) bool { return r.Unreadable }); i >= 0 {
			return workspace.AbsentError(t.Resources[i])
		}
		return o.noRouteError(t.Name, cluster)
	}

	if len(routes) > 1 && o.isUnqualified() {
		err := usagef("%s has %s with the weighted cluster %q; choose by a name or :LINE with --name, or use --all",
			t.Name, escape.Count(len(routes), "route"), cluster)
		return hint.With(err, "routes: "+someNames(routes))
	}
	return nil
}

func (o *editOptions) noRouteError(path, cluster string) error {
	route := "route"
	if o.name != "" {
		route = fmt.Sprintf("route in %q", o.name)
	}
	return usagef("%s: no %s has %q among its weighted_clusters", path, route, cluster)
}
