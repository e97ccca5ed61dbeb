package edit

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/hostlist"
)

type editOptions struct {
	inputs.Options
	verb   editing.VerbOptions
	whatIf whatif.Flags // only those that describe the client
	dryRun bool
	force  bool
}

func NewCommand(env *console.Process) *cobra.Command {
	var o editOptions
	cmd := &cobra.Command{
		Use:   "edit PATH... [VERB ARG...]",
		Short: "Edit an assignment in place, keeping comments and layout",
		Long: `Edit an assignment in a YAML or JSON file, including one inside a response,
cluster, bootstrap or ConfigMap. Comments and layout are preserved. The file is
replaced atomically. A PATH is a file, a
directory that contains it, or "-" for standard input and output. A bootstrap
that you name also stands for the EDS files that it loads, unless excluded.

An edit that moves traffic prints the shares before and after, and warns of
failing requests, overload and panic. Its clusters and routes are taken from the
other files of the project.

Without --force, edit exits 1 and writes nothing if the result has errors, loses
a name that a cluster asks for, or leaves requests with no host in service.
"drain all", "remove all", health and drops may do the last on purpose.

` + editVerbsHelp() + `

See 'edsctl help selectors' for SELECTOR. PLACE is a comma-separated list of
priority=N, region=R, zone=Z, sub_zone=S or locality=R/Z/S.

The FIELD of set is weight, health, hostname, metadata.NAMESPACE.KEY, or a path
in the API such as health_check_config.port_value or proximity. A label takes
the type that the cluster or the other hosts give it; FIELD:=JSON gives an exact
value. In set and add, the envoy.lb keys version, stage and canary need no
prefix, nor does one that is already in use.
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
		Example: `  edsctl edit eds.yaml add 192.0.2.9:8080,zone=b,weight=2
  edsctl edit eds.yaml set-weight zone=b 3 --locality --dry-run
  edsctl edit eds.yaml set-drop throttle=10%
  edsctl edit eds.yaml drain 192.0.2.7:8080 192.0.2.8:8080
  edsctl edit eds.yaml undrain zone=a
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
  edsctl edit eds.yaml set-policy overprovisioning_factor=100
  edsctl edit envoy.yaml shift cluster=canary 5%
  edsctl edit envoy.yaml`,
		GroupID: flagset.GroupAuthor,
		Args:    flagset.CheckArgs(checkEditArgs),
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

	flags := cmd.Flags()
	o.Files.BindFile(cmd)
	o.Profile.Bind(cmd)
	inputs.BindNodeFlags(flags)
	o.verb.Bind(cmd)
	flags.BoolVar(&o.dryRun, "dry-run", false, "show a diff instead of writing the file")
	flags.BoolVar(&o.force, "force", false, "write even an outage or errors")
	flags.StringVar(&o.ClusterFile, "cluster", "", "file or glob with the cluster and its routes")
	editing.BindClient(cmd, &o.whatIf)
	flags.CountVarP(&o.Verbose, "verbose", "v", "list every change, host and table, and the files that were used")
	flagset.NoEnv(flags, "dry-run", "force")
	flagset.CompleteFlag(cmd, "name", flagset.AssignmentNames)
	return cmd
}

// splitEditArgs separates the paths from the verb with its arguments. Without a known verb, the first word that names no file is
// taken for a misspelt one.
func splitEditArgs(args []string) (paths, verb []string) {
	if len(args) == 0 {
		return nil, nil
	}

	at := slices.IndexFunc(args[1:], editing.IsVerb)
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
	paths, verb := splitEditArgs(args)
	switch {
	case len(paths) == 0:
		return exit.WithUsage(errors.New("no file given"))
	case len(args) == 1:
		return nil
	case len(paths) > 1 && editing.IsVerb(args[0]): // the verb came first
		verb = args[1:]
	case len(verb) == 0:
		return exit.WithUsage(errors.New("several files need a verb, because the editor opens only one"))
	}

	err := editing.CheckVerb(verb)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, editing.ErrUnknownVerb) && editing.IsVerb(args[0]):
		err = verbFirstError(args[0], verb[0])
	}
	return exit.WithUsage(err)
}

// verbFirstError is the error for a command line that begins with a verb. The next word may be the file.
func verbFirstError(verb, next string) error {
	err := fmt.Errorf("no file given before %q", verb)
	if _, statErr := os.Stat(next); statErr != nil {
		return err
	}
	return hint.With(err, flagset.SuggestAny("edsctl edit ", []string{cmdline.Quote(next) + " " + verb + " ..."})...)
}

func editVerbsHelp() string {
	var b strings.Builder
	b.WriteString("Verbs:\n")
	for _, v := range editing.Verbs() {
		fmt.Fprintf(&b, "\n  %-13s  %s\n  %-13s    %s", v.Name, v.Args, "", v.Help)
	}
	return b.String()
}

func runEdit(cmd *cobra.Command, env *console.Process, o *editOptions, args []string) error {
	paths, verb := splitEditArgs(args)
	if err := o.verb.Check(cmd.Flags(), paths, verb); err != nil {
		return err
	}
	r, err := newEditRequest(cmd, env, o, paths)
	if err != nil {
		return err
	}

	ctx := cmd.Context()
	if len(verb) == 0 {
		return runEditor(ctx, r)
	}
	defer console.ExitSoon(ctx, env)() // there is no editor to wait for

	err = r.Run(ctx, verb, func(edits []*editing.Planned) error { return writeEdits(ctx, r, edits) })
	if exit.CodeOf(err) != exit.Usage {
		return err
	}
	if errors.Is(err, hostlist.ErrAddressForm) || o.verb.IsReversed(verb[0], verb[1:]) {
		return exit.WithUsage(err)
	}
	return err
}

// newEditRequest finds the files at the paths, and reads those that describe the client.
func newEditRequest(cmd *cobra.Command, env *console.Process, o *editOptions, paths []string) (*editing.Request, error) {
	set := o.OpenFiles(cmd, env)
	c, err := set.WorkspaceConfig()
	if err != nil {
		return nil, err
	}
	c.Shared = document.NewShared() // the search for a file's neighbours parses it too
	ws, err := workspace.Open(cmd.Context(), c)
	if err != nil {
		return nil, err
	}
	scope, err := editing.FindScope(cmd.Context(), ws, paths)
	if err != nil {
		return nil, err
	}
	simulation, err := o.whatIf.Simulation(cmd, env, set.FlagConfig())
	if err != nil {
		return nil, err
	}

	return &editing.Request{
		Cmd:        cmd,
		Env:        env,
		Flags:      &o.verb,
		Scope:      scope,
		Caller:     &o.whatIf.CallerFlags,
		Simulation: simulation,
		MaxBytes:   o.MaxBytes,
		DryRun:     o.dryRun,
		Force:      o.force,
		Verbose:    o.Verbose > 0,
	}, nil
}
