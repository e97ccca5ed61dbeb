package cli

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type simulateOptions struct {
	sourceOptions
	whatIfOptions
	fleetOptions
	routeOptions
	name    string
	outputs []target

	requests     int64
	seed         uint64
	rps          float64
	hashKeys     []string
	hashKeysFile string
	explain      bool
	compare      bool
	sweep        string
	plot         string
	failures     string
	capacity     float64
	maxFailed    optionalPercentFlag
	assertions   []string

	inputs  *inputSet
	gaps    inputGaps
	outcome *runOutcome
}

func newSimulateCmd(env *Env) *cobra.Command {
	var o simulateOptions
	cmd := &cobra.Command{
		Use:   "simulate [PATH...]",
		Short: "Compute how much traffic each endpoint gets, and why",
		Long: `Compute the share of requests that each priority, locality and endpoint
receives, and the share that is dropped or finds no endpoint. Shares are exact
long-run averages; --requests also runs the client's own pick algorithms. Without
a path, it reads the current directory.

Load balancing settings come from the assignment's cluster or from --cluster.
Flags override them. Without a cluster, the shares are shown both with and
without locality weights.

The what-if flags --set-health, --set-weight, --set-locality-weight, --fail and
--unreachable are applied in that order and take a selector (see 'edsctl help
selectors'). A partial --fail is spread evenly over the localities.

--fail tells the client that endpoints are unhealthy. --unreachable only makes
them refuse connections, and shows what the client detects and retries.

--route follows a request from the listener through its route to the endpoints
of all its clusters. --routes shows every route and TCP proxy.

--workload has Kubernetes and Istio objects translated by istiod, and simulates
the sidecar of that Pod or Deployment. It needs the program edsctl-istio.

--fleet sums the traffic of all callers. --failures fails each zone, region,
priority or endpoint in turn and ranks the outcomes. An assertion covers only the
state before those failures, unless it uses the list of them:
  --assert ` + assertFailuresExample + `

Exits 1 if the client rejects an assignment, an assertion is false, an endpoint
exceeds --capacity, or more requests fail than --max-failed allows.`,
		Example: `  edsctl simulate envoy.yaml
  edsctl simulate --fail zone=b --assert 'share("zone=a") <= 0.5' envoy.yaml
  edsctl simulate --failures zone --rps 9000 --capacity 800 envoy.yaml
  edsctl simulate --metadata-match version=v2 --hash-key user-7 envoy.yaml
  edsctl simulate --fail zone=a=50% --set-drop throttle=25% envoy.yaml
  edsctl simulate --route example.com/api --request-header x-user=7 envoy.yaml
  edsctl simulate 127.0.0.1:9901/backend
  edsctl simulate --client all --name backend envoy.yaml
  edsctl simulate --sweep zone=a -o html=report.html envoy.yaml
  edsctl simulate --fleet --failures zone envoy.yaml
  edsctl simulate --route example.com/ --unreachable zone=a envoy.yaml
  edsctl simulate --workload shop/web --route cart.shop:8080/ manifests/`,
		GroupID: groupCheck,
		RunE: func(cmd *cobra.Command, args []string) error {
			args = o.live.withServer(args)
			if len(args) == 0 && len(o.callerFiles) == 0 {
				args = env.assumeDirectory()
			}
			mesh, err := o.resolveCallers(cmd)
			if err != nil {
				return err
			}
			request := inputRequest{args: args, singles: o.callerPaths(), istio: mesh}
			if !o.usesRoutes() {
				request.focus = o.name
			}
			set := o.openInputs(cmd, env, request)
			if err := o.checkHeader(cmd.Flags(), set.onlyFiles); err != nil {
				return err
			}
			o.inputs, err = set.withRenderings()
			if err != nil {
				return err
			}
			o.outcome = o.inputs.newOutcome()
			err = runSimulate(cmd, env, &o, o.inputs.names)
			o.listSkipped(env, o.gaps.skipped)
			o.gaps.printNotes(env, adviceFor(cmd))
			return o.outcome.exit(err)
		},
	}
	flags := cmd.Flags()
	verbatim := func(s string) (string, error) { return s, nil }
	o.inputOptions.bind(cmd)
	o.bindRender(cmd)
	o.profile.bind(cmd, "input-format", "input-shape", "api-version", "client", "source", "cluster-origin", "envoy-version", "expect-name", "custom-type")
	flags.Lookup("client").Usage = "client to simulate"
	flags.StringVar(&o.clusterFile, "cluster", "", "file with the clusters that use the assignments")
	flags.StringVar(&o.name, "name", "", "simulate only the assignment or cluster with this name")
	completeFlag(cmd, "name", completeNames(env))
	targetsVar(cmd, &o.outputs, render.SimulationFormats())
	flags.Bool("show-all", false, "list every row instead of folding long tables")
	o.bindVerbose(cmd)
	bindNodeFlags(flags)
	o.whatIfOptions.bind(cmd)
	o.fleetOptions.bind(cmd)
	o.routeOptions.bind(cmd)
	o.bindWorkload(cmd)
	flags.Int64Var(&o.requests, "requests", 0, "also simulate `N` requests")
	flags.Uint64Var(&o.seed, "seed", 1, "random seed for --requests")
	flags.Float64Var(&o.rps, "rps", 0, "total requests per second; shows rates next to shares")
	listVar(flags, &o.hashKeys, "hash-key", "KEY", "show which endpoint a hash key goes to (repeatable)", verbatim)
	flags.StringVar(&o.hashKeysFile, "hash-keys", "", "file with one hash key per line")
	flags.BoolVar(&o.explain, "explain", false, "show the computation step by step")
	flags.BoolVar(&o.compare, "compare", false, "add the shares before the what-ifs to JSON and CSV too")
	flags.StringVar(&o.sweep, "sweep", "", "fail 0 to 100% of the endpoints that match `SELECTOR`")
	flags.StringVar(&o.plot, "plot", "", "write a chart of --sweep to this .svg or .png file")
	noEnv(flags, "plot")
	enumVar(cmd, &o.failures, "failures", "", scenario.Domains(), "fail each of these in turn and rank the outcomes")
	flags.Float64Var(&o.capacity, "capacity", 0, "exit 1 if an endpoint gets more than `RPS` requests per second (needs --rps)")
	flags.Var(&o.maxFailed, "max-failed", "exit 1 if more than `PERCENT` of requests fail, now or after any of --failures")
	listVar(flags, &o.assertions, "assert", "EXPR", "CEL expression that must be true for each result (repeatable)", verbatim)
	hasCommas(flags, "assert")
	o.live.bindOnce(cmd)
	return cmd
}

func runSimulate(cmd *cobra.Command, env *Env, o *simulateOptions, args []string) error {
	if err := o.check(args); err != nil {
		return err
	}
	assertions, err := compileAssertions(env, "--assert", o.assertions)
	if err != nil {
		return err
	}
	if o.failures != "" {
		warnOfUncheckedFailures(env, o.assertions)
	}

	options, err := o.simulation(cmd, env)
	if err != nil {
		return err
	}
	o.inputs.omitNodeLocality(options)
	if o.compare && !scenario.HasWhatIfs(options) {
		return hint.With(usagef("--compare: there is nothing to compare"), "add a what-if, such as --fail zone=a")
	}
	load := o.loadSubjects
	if o.wantsFleet() {
		load = o.loadFleets
	}
	subjects, in, err := load(cmd, env, options, args)
	if err != nil {
		return err
	}
	if err := o.unknownHosts(in); err != nil {
		return err
	}
	if err := overInput(o.outputs, slices.Concat(simulatedFiles(in), args, []string{o.clusterFile, o.localCluster, o.hashKeysFile})); err != nil {
		return err
	}
	outcome, err := o.runPlan(cmd, env, subjects, assertions)
	if err != nil {
		return err
	}
	o.outcome.Failure = outcome.Failure
	o.outcome.isQuiet = len(outcome.Violations) > 0 // they are printed in any case

	err = errors.Join(
		o.write(cmd, env, outcome),
		o.warnIneffective(cmd, env, subjects, outcome),
	)
	o.noteBesideCSV(env, outcome.Reported())
	reportViolations(env, outcome)
	return err
}

// loadSubjects reads the paths and returns what is to be simulated, together with the assignments involved.
func (o *simulateOptions) loadSubjects(cmd *cobra.Command, env *Env, shared *simulate.Options, paths []string) ([]scenario.Subject, []workspace.Assignment, error) {
	inv, err := o.inputs.loadInventory(paths, &o.gaps, o.outcome)
	if err != nil {
		return nil, nil, err
	}
	if len(inv.Sidecars) > 0 { // other proxies in the input are not the caller
		inv = workspace.JoinSidecars(inv.FirstCallers())
	}
	return o.subjectsIn(cmd, inv, shared, paths)
}

func (o *simulateOptions) subjectsIn(cmd *cobra.Command, inv *workspace.Inventory, shared *simulate.Options, paths []string) ([]scenario.Subject, []workspace.Assignment, error) {
	if o.usesRoutes() {
		return o.routeSubjects(inv, shared)
	}
	in, err := named(cmd, inv.Assignments, o.name, paths)
	if err != nil {
		return nil, nil, err
	}
	if err := resolveNodeLocality(shared, in); err != nil {
		return nil, nil, err
	}
	if len(in) > 1 && o.rps > 0 {
		const text = "each cluster is assumed to receive the whole --rps; to divide it as a route does, use --route"
		o.gaps.addNotes(diag.Note{Code: "rps-per-cluster", Text: text})
	}

	var subjects []scenario.Subject
	for i := range in {
		for _, client := range in[i].Validation.Clients {
			s := scenario.FromResource(in[i].Resource, client, withDocumentedOverride(o.optionsFor(&in[i], shared)))
			s.Obstacle = in[i].Obstacle()
			subjects = append(subjects, s)
		}
	}
	return subjects, in, nil
}
