package editing

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
)

// syncFlags are the flags of edit that only sync uses.
var syncFlags = []string{"max-load", "port", "service", "address-type", "kubeconfig", "context"}

const EmptyListHint = "check the command that produces the list; to remove every host, run: "

type syncOptions struct {
	ListOptions
	maxLoad flagset.LoadFlag
}

func (o *syncOptions) bind(cmd *cobra.Command) {
	o.ListOptions.Bind(cmd, "sync: ", "EndpointSlices")
	cmd.Flags().Var(&o.maxLoad, "max-load", "sync: refuse to multiply a host's load by more (default 2)")
}

// loadLimit returns --max-load if it is explicit, and otherwise the lowest limit among the environments of a file.
func (r *Request) loadLimit(environments []settings.Environment) float64 {
	general := hostload.DefaultLimit
	if r.Flags.sync.maxLoad.IsSet {
		general = r.Flags.sync.maxLoad.Factor
	}

	if len(environments) == 0 || flagset.IsExplicit(r.Cmd.Flags().Lookup("max-load")) {
		return general
	}
	return slices.Min(grouping.Map(environments, func(e settings.Environment) float64 {
		var own flagset.LoadFlag
		if own.Set(e.Flags["max-load"].Text()) != nil { // it has none
			return general
		}
		return own.Factor
	}))
}

// syncPlanner reads the list, before any file is locked, and returns the function that applies it to a file.
func (r *Request) syncPlanner(ctx context.Context, name string) (planner, error) {
	if !source.IsKubernetes(name) {
		if err := flagset.RefuseFlags(r.Cmd.Flags(), "requires a k8s:// source", "kubeconfig", "context"); err != nil {
			return nil, err
		}
	}

	list, isSlices, err := r.Flags.sync.ReadList(ctx, r.Env, name, r.MaxBytes)
	if err != nil {
		return nil, err
	}
	if !isSlices {
		if err := flagset.RefuseFlags(r.Cmd.Flags(), "requires a list of EndpointSlices", "address-type"); err != nil {
			return nil, err
		}
	}
	if !isSlices && !list.HasServices && len(list.Hosts) > 0 {
		if err := flagset.RefuseFlags(r.Cmd.Flags(), NeedsServices, "service"); err != nil {
			return nil, err
		}
	}

	name = ListName(name)
	if len(list.Hosts) == 0 {
		empty := fmt.Errorf("%s: %s because the list has no hosts", name, r.Scope.Refused())
		return nil, exit.WithCode(exit.Findings, hint.With(empty, EmptyListHint+r.commandLine("remove", "all")))
	}

	return func(t editTarget) (*Planned, error) {
		request := &rewrite.Sync{
			List:     list,
			ListName: name,
			Service:  r.Flags.sync.TableService(list),
			MaxLoad:  r.loadLimit(t.Environments()),
			Prune:    r.Flags.prune,
			Settings: t.PlanningSettings(t.settings),
		}
		allHosts := rewrite.Selectors{{}}
		e, err := r.plan(t, allHosts.RefuseNamed(t.SyncVerb(request)))
		if err != nil {
			return nil, syncError(err, r.Scope.Refused())
		}
		if request.Refused != nil {
			outcome := "the hosts that are down were taken out of service, but the others stay"
			if r.Scope.IsPreview {
				outcome = "only the hosts that are down would be taken out of service"
			}
			e.Shortfall = syncError(fmt.Errorf("%s: %w", t.Name, request.Refused), outcome)
		}
		e.QuietIfEmpty = !console.IsTerminal(r.Env.Stderr)
		e.remarks = request.Remarks
		return e, nil
	}, nil
}

// checkSyncArgs refuses a command line of sync that cannot work.
func checkSyncArgs(flags *pflag.FlagSet, path, list string) error {
	if path == "-" && list == "-" {
		return exit.Usagef("sync: the file and the list cannot both be standard input")
	}
	return flagset.RefuseFlags(flags, "cannot be used with sync, because a list describes one assignment; use --name", "all")
}

// syncError adds the outcome and hints to a refusal.
func syncError(err error, outcome string) error {
	if unfit, ok := errors.AsType[*rewrite.ListError](err); ok {
		return unfit // it names the list, where the mistake is
	}
	refused, ok := errors.AsType[*rewrite.RefusedError](err)
	if !ok {
		return err
	}
	hints := refused.Causes
	if refused.Unlisted > 0 {
		hints = append(hints, fmt.Sprintf("the list lacks %d of the %s", refused.Unlisted, escape.Count(refused.Hosts, "host")))
	}
	switch {
	case refused.CutShort:
		hints = append(hints, "if the list is complete, end it with a line break")
	case refused.Allowance > 0:
		hints = append(hints, fmt.Sprintf("if the list is complete, allow the change with --max-load %g", refused.Allowance))
	case len(refused.Causes) == 0:
		hints = append(hints, "if the list is right, make the change with remove, drain or set-health")
	}
	if refused.AssumesSubset {
		hints = append(hints, "every subset is checked unless the routes show which are in use; give them with --cluster, or check one with --metadata-match KEY=VALUE")
	}
	if refused.DependsOnMode {
		hints = append(hints, localityModeHint)
	}
	return exit.WithCode(exit.Findings, hint.With(hint.Errorf("%w; %s", err, outcome), hints...))
}
