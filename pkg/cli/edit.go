package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/hostfield"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type editOptions struct {
	sourceOptions
	cmd          *cobra.Command // whose flags the hints repeat
	name         string
	all          bool
	locality     bool
	prune        bool
	dryRun       bool
	allowInvalid bool
	isSync       bool
	sync         syncOptions
	simulate     simulateOptions   // describes the client
	settings     rewrite.Settings  // derived from simulate
	shared       *simulate.Options // what settings start from
}

func newEditCmd(env *Env) *cobra.Command {
	var o editOptions
	cmd := &cobra.Command{
		Use:   "edit PATH... [VERB ARG...]",
		Short: "Edit an assignment in place, keeping comments and layout",
		Long: `Edit an assignment in a YAML or JSON file, including one inside a response,
cluster, bootstrap or ConfigMap. Comments and layout are preserved. The file is
replaced atomically, and only if the result is valid. A PATH is a file, a
directory that contains it, or "-" for standard input and output. A bootstrap
that you name also stands for the EDS files that it loads, unless excluded.

An edit that moves traffic prints the shares before and after, and warns of
failing requests, overload and panic. Its clusters are taken from the directory,
or from the neighbouring files that reference the file.

` + editVerbsHelp() + `

See 'edsctl help selectors' for SELECTOR. PLACE is a comma-separated list of
priority=N, region=R, zone=Z, sub_zone=S or locality=R/Z/S.

The FIELD of set is weight, health, hostname, metadata.NAMESPACE.KEY, or a path
in the API such as health_check_config.port_value or proximity. A label takes
the type that the cluster or the other hosts give it; FIELD:=JSON gives an exact
value. In set and add, an envoy.lb key that is already in use needs no prefix.
The FIELD of set-policy is overprovisioning_factor, endpoint_stale_after,
weighted_priority_health or, in v2 and v3alpha, disable_overprovisioning.

With --var or --env-file, a template is edited and keeps its placeholders.

LIST is a file or "-" with lines of IP or IP:PORT, CSV as for 'edsctl create', or
EndpointSlices; or k8s://NAMESPACE/service/NAME. Hosts that stay keep whatever the
list has no column for, new hosts get the settings of similar ones, and stopped
machines leave. sync refuses an empty list, and a result in which more requests
fail or a host's load more than doubles. If the cluster has active health checks,
a run drains only as many hosts as is safe, so repeat it until nothing changes.
replace takes the same steps.

Without a verb, the file opens in $VISUAL or $EDITOR. If you save it with
errors, the editor reopens and shows them.`,
		Example: `  edsctl edit eds.yaml drain 192.0.2.7:8080 192.0.2.8:8080
  edsctl edit eds.yaml undrain zone=a
  edsctl edit eds.yaml add 192.0.2.9:8080,weight=2,zone=a,priority=1
  edsctl edit eds.yaml remove 192.0.2.7:8080
  edsctl edit eds.yaml replace 192.0.2.7 192.0.2.9
  jq -r '.[]' ips.json | edsctl edit eds.yaml sync - --cluster envoy.yaml
  edsctl edit envoy.yaml --name backend set-weight zone=a 3
  edsctl edit eds.yaml set version=v1 metadata.envoy.lb.stage=old,weight=2
  edsctl edit eds.yaml set all health_check_config.port_value=9000
  edsctl edit web.yaml api.yaml --all drain zone=a
  edsctl edit deploy/ shift zone=b 10%
  edsctl edit eds.yaml move zone=b priority=1 --dry-run
  edsctl edit eds.yaml sync hosts.csv
  edsctl edit eds.yaml set-drop throttle=10%
  edsctl edit envoy.yaml shift cluster=canary 5%
  edsctl edit envoy.yaml`,
		GroupID: groupAuthor,
		Args:    usage(checkEditArgs),
		ValidArgsFunction: func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if _, verb := splitEditArgs(args); len(verb) > 1 && verb[0] == "set" {
				return completeSetting(cmd, env, args[0], prefix)
			}
			return completeEdit(args, prefix)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return runEdit(cmd, env, &o, args)
		},
	}

	o.cmd = cmd
	flags := cmd.Flags()
	o.inputOptions.bindFile(cmd)
	o.profile.bind(cmd)
	bindNodeFlags(flags)
	flags.StringVar(&o.name, "name", "", "edit the assignment, cluster or route with this name")
	flags.BoolVar(&o.all, "all", false, "edit every assignment or route that the selector matches")
	flags.BoolVar(&o.locality, "locality", false, "set, set-weight, scale-weights: change localities instead of endpoints")
	flags.BoolVar(&o.prune, "prune", false, "remove, move, sync: delete localities that become empty")
	flags.BoolVar(&o.dryRun, "dry-run", false, "show a diff instead of writing the file")
	flags.BoolVar(&o.allowInvalid, "allow-invalid", false, "tolerate errors that the file already has")
	flags.StringVar(&o.clusterFile, "cluster", "", "file with the cluster that uses the assignment")
	o.bindClient(cmd)
	o.sync.bind(cmd)
	flags.CountVarP(&o.verbose, "verbose", "v", "list every change, host and table, and the files that were used")
	noEnv(flags, "allow-invalid", "dry-run")
	completeFlag(cmd, "name", completeNames(env))
	return cmd
}

// splitEditArgs separates the paths from the verb with its arguments. Without a known verb, the first word that names no file is
// taken for a misspelt one.
func splitEditArgs(args []string) (paths, verb []string) {
	if len(args) == 0 {
		return nil, nil
	}

	at := slices.IndexFunc(args[1:], func(word string) bool {
		return slices.ContainsFunc(editVerbs(), func(v editVerb) bool { return v.name == word })
	})
	if at < 0 {
		at = slices.IndexFunc(args[1:], func(word string) bool {
			_, err := os.Stat(word)
			return err != nil
		})
	}
	if at < 0 {
		return args, nil
	}
	return args[:at+1], args[at+1:]
}

func checkEditArgs(_ *cobra.Command, args []string) error {
	var names []string
	for _, v := range editVerbs() {
		names = append(names, v.name)
	}

	paths, verb := splitEditArgs(args)
	switch {
	case len(paths) == 0:
		return errors.New("no file given")
	case len(args) == 1:
		return nil
	case len(paths) > 1 && slices.Contains(names, args[0]): // the verb came first
		verb = args[1:]
	case len(verb) == 0:
		return errors.New("several files need a verb, because the editor opens only one")
	}

	for _, arg := range verb {
		if err := author.CheckText(arg); err != nil {
			return err
		}
	}
	if i := slices.Index(names, verb[0]); i >= 0 {
		return editVerbs()[i].check(verb[1:])
	}
	return hint.With(fmt.Errorf("unknown verb %q: must be one of %s", verb[0], strings.Join(names, ", ")), suggestVerb(args[0], verb[0], names)...)
}

// suggestVerb returns the hint for a word that is not one of the verbs. first is the first argument of edit.
func suggestVerb(first, word string, verbs []string) []string {
	switch {
	case slices.Contains(verbs, first):
		return suggestAny("edsctl edit ", []string{shellQuoted(word) + " " + first + " ..."})
	case slices.Contains(verbs, "set-"+word):
		return suggestAny("", []string{"set-" + word})
	case word == "delete" || word == "rm":
		return suggestAny("", []string{"remove"})
	}
	return didYouMean(word, verbs, "")
}

// checkEditFlags refuses flags that a verb, or an edit without one, does not look at.
func checkEditFlags(flags *pflag.FlagSet, verb []string) error {
	if len(verb) == 0 {
		return refuseFlags(flags, "has no effect without a verb", slices.Concat([]string{"all", "name", "locality", "prune"}, editClientFlags, syncFlags)...)
	}
	if verb[0] == "shift" && isOnCommandLine(flags.Lookup("locality")) {
		return hint.With(usagef("--locality: has no effect on shift"), suggestAny("", []string{"--locality-weighted"})...)
	}
	if verb[0] == "add" && isOnCommandLine(flags.Lookup("port")) {
		return hint.With(usagef("--port: has no effect on add"), suggestAny("", []string{"add HOST:PORT"})...)
	}
	var unused []string
	for flag, verbs := range map[string][]string{"locality": {"set", "set-weight", "scale-weights"}, "prune": {"remove", "move", "sync"}} {
		if !slices.Contains(verbs, verb[0]) {
			unused = append(unused, flag)
		}
	}
	if verb[0] == "rename" {
		unused = append(unused, editClientFlags...)
	}
	if verb[0] != "sync" {
		unused = append(unused, syncFlags...)
	}
	slices.Sort(unused)
	return refuseFlags(flags, "has no effect on "+verb[0], unused...)
}

func completeEdit(args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	switch _, verb := splitEditArgs(args); {
	case len(args) == 0, len(verb) == 1 && verb[0] == "sync":
		return nil, cobra.ShellCompDirectiveDefault
	case len(verb) > 0:
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var out []cobra.Completion
	for _, v := range editVerbs() {
		if strings.HasPrefix(v.name, prefix) {
			out = append(out, cobra.CompletionWithDesc(v.name, v.help))
		}
	}
	if len(out) == 0 { // a further path
		return nil, cobra.ShellCompDirectiveDefault
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

func runEdit(cmd *cobra.Command, env *Env, o *editOptions, args []string) error {
	paths, verb := splitEditArgs(args)
	if o.all && o.name != "" {
		return usagef("--all: cannot be combined with --name")
	}
	if err := checkEditFlags(cmd.Flags(), verb); err != nil {
		return err
	}
	o.isSync = len(verb) > 0 && verb[0] == "sync"
	if o.isSync {
		if err := checkSyncArgs(cmd.Flags(), paths[0], verb[1]); err != nil {
			return err
		}
		o.all = false // a default from the environment or a configuration file
	}

	ctx := cmd.Context()
	ws, err := o.openWorkspace(cmd, env)
	if err != nil {
		return err
	}
	scope, err := findEditScope(ctx, ws, paths)
	if err != nil {
		return err
	}
	o.simulate.sourceOptions = o.sourceOptions
	shared, err := o.simulate.simulation(cmd, env)
	if err != nil {
		return err
	}
	o.shared = shared
	o.settings = func(a *workspace.Assignment) *simulate.Options { return o.simulate.optionsFor(a, shared) }

	if len(verb) == 0 {
		return runEditor(ctx, env, o, scope)
	}
	defer exitSoon(ctx, env)() // there is no editor to wait for
	if err := scope.checkUnparsed(env, o.all); err != nil {
		return err
	}
	if cluster, ok := weightedCluster(verb); ok {
		return o.runRouteShift(cmd, env, scope, scope.routedName(ctx, cluster), verb[2])
	}
	if verb[0] == "replace" {
		return o.runReplace(ctx, env, scope, verb[1], verb[2])
	}
	return o.runVerb(cmd, env, scope, verb[0], verb[1:])
}

// runVerb applies a verb to the assignments that the flags and its selectors choose.
func (o *editOptions) runVerb(cmd *cobra.Command, env *Env, scope *editScope, verb string, args []string) error {
	newPlanner := func(args []string) (planner, error) { return o.planner(cmd, env, scope.paths, verb, args) }
	plan, err := newPlanner(args)
	if err != nil {
		return err
	}
	selectors, err := parseSelectors(selectorArgs(verb, args))
	if err != nil {
		return usageError(err)
	}
	// A cluster in another file cannot follow a new name until this file is written.
	return o.applyTo(cmd.Context(), env, scope, selectors, verb != "rename", plan.withClusterNames(selectors, args, newPlanner))
}

// applyTo opens the files in which the selectors match, and edits them. linked is as for open.
func (o *editOptions) applyTo(ctx context.Context, env *Env, scope *editScope, selectors rewrite.Selectors, linked bool, plan planner) (err error) {
	chosen, warnings, err := o.chooseFiles(ctx, scope, selectors)
	defer func() { err = explainLeftOut(err, warnings) }()
	if err != nil {
		return err
	}

	files, err := o.open(ctx, env, scope, chosen, linked)
	if err != nil {
		return err
	}
	defer files.unlock()
	if err := o.locateIn(files, selectors); err != nil {
		return err
	}

	shortLabels := sync.OnceValue(func() hostfield.ShortLabels { return o.shortLabels(files, selectors) })
	for _, t := range files {
		t.shortLabels = shortLabels
	}
	return o.apply(ctx, files, plan.withWarnings(warnings))
}

// planner applies a verb to the assignments of a file.
type planner func(*editedFile) (*plannedEdit, error)

// withWarnings adds warnings to the report of the first file.
func (plan planner) withWarnings(warnings diag.Notes) planner {
	return func(t *editedFile) (*plannedEdit, error) {
		e, err := plan(t)
		if err != nil {
			return nil, err
		}

		e.remarks = append(grouping.Map(warnings, rewrite.Warning), e.remarks...)
		warnings = nil
		return e, nil
	}
}

func (o *editOptions) planner(cmd *cobra.Command, env *Env, paths []string, name string, args []string) (planner, error) {
	switch name {
	case "shift":
		return o.shiftPlanner(paths, args)
	case "add":
		return o.addPlanner(args), nil
	case "set":
		return o.setPlanner(name, args[0], args[1:]), nil
	case "set-weight", "set-health":
		return o.setPlanner(name, args[0], []string{strings.TrimPrefix(name, "set-") + "=" + args[1]}), nil
	case "sync":
		return o.syncPlanner(cmd, env, paths, args[0])
	}
	if _, err := parseVerb(o, name, args); err != nil {
		return nil, usageError(fmt.Errorf("%s: %w", name, err))
	}
	return func(t *editedFile) (*plannedEdit, error) {
		verb, _ := parseVerb(o, name, args) // for each file, because a verb keeps state between its steps
		e, err := o.plan(t, verb)
		if err != nil && name == "set-drop" && t.HasPlainPercentages() {
			err = hint.With(err, "to rewrite the plain percentages first, run: "+o.fixCommand(t))
		}
		if err != nil || name != "scale-weights" {
			return e, err
		}
		if !o.locality {
			e.remarks = localityRemarks(e.Edited, args[0])
		}
		return e, t.CheckComputedWeights(e.Data)
	}, nil
}
