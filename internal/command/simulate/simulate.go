package simulate

import (
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/task/simulate/simulateview"
)

type simulateOptions struct {
	inputs.Options
	whatif.Flags
	fleetOptions
	whatif.RouteFlags
	name    string
	edits   []string
	outputs []output.Target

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
	maxFailed    flagset.OptionalPercentFlag
	assertions   []string
}

func NewCommand(env *console.Process) *cobra.Command {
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

The what-if flags --set-health, --set-weight, --set-locality-weight, --unreachable
and --fail are applied in that order and take a selector (see 'edsctl help
selectors'). A partial --fail is spread evenly over the localities, and takes
endpoints that are already down or draining last.

--edit simulates the files as 'edsctl edit' would leave them, and writes nothing.
Edits are applied in the order given, before the other what-ifs.

--fail tells the client that endpoints are unhealthy. --unreachable only makes
them refuse connections, and shows what the client detects and retries.

--route follows a request from the listener through its route to the endpoints
of all its clusters. --routes shows every route and TCP proxy.

--workload has Kubernetes and Istio objects translated by istiod, and simulates
the sidecar of that Pod or Deployment. It needs the program edsctl-istio.

--fleet sums the traffic of all callers. --failures fails each zone, region,
priority or endpoint in turn and ranks the outcomes. An assertion must then use
the list of those failures:
  --assert ` + assertFailuresExample + `

Exits 1 if the client rejects an assignment, or a limit or assertion does not
hold. Exits 2 if the input does not show whether it holds.`,
		Example: `  edsctl simulate eds.yaml
  edsctl simulate eds.yaml --fail zone=a=50% --assert 'share("zone=b") < 0.7'
  edsctl simulate eds.yaml --failures zone --rps 900 --capacity 900
  edsctl simulate --metadata-match version=v2 --hash-key user-7 envoy.yaml
  edsctl simulate --edit 'remove 192.0.2.1' --set-drop throttle=25% envoy.yaml
  edsctl simulate --route example.com/api --request-header x-user=7 envoy.yaml
  edsctl simulate admin://127.0.0.1:9901/backend
  edsctl simulate --client all --name backend envoy.yaml
  edsctl simulate --sweep zone=a -o html=report.html envoy.yaml
  edsctl simulate --fleet --failures zone envoy.yaml
  edsctl simulate --route example.com/ --unreachable zone=a envoy.yaml
  edsctl simulate --workload shop/web --route cart.shop:8080/ manifests/`,
		GroupID: flagset.GroupCheck,
		RunE: func(cmd *cobra.Command, args []string) error {
			return runSimulate(cmd, env, &o, args)
		},
	}
	flags := cmd.Flags()
	verbatim := func(s string) (string, error) { return s, nil }
	o.Files.Bind(cmd)
	o.BindRender(cmd)
	o.Profile.Bind(cmd, "input-format", "input-shape", "api-version", "client", "source", "cluster-origin", "envoy-version", "expect-name", "custom-type")
	flagset.DescribeEnum(cmd, "client", "client to simulate (inferred by default)")
	flags.StringVar(&o.ClusterFile, "cluster", "", "file or glob with the clusters and their routes")
	flags.StringVar(&o.name, "name", "", "simulate only the assignment or cluster with this name")
	flagset.CompleteFlag(cmd, "name", flagset.AssignmentNames)
	output.TargetsVar(cmd, &o.outputs, simulateview.Formats())
	flags.Bool("show-all", false, "list every row instead of folding long tables")
	o.BindVerbose(cmd)
	inputs.BindNodeFlags(flags)
	flagset.ListVar(flags, &o.edits, "edit", "'VERB ARG...'", "simulate the files as 'edsctl edit' would leave them (repeatable)", verbatim)
	flagset.NoEnv(flags, "edit")
	o.Flags.Bind(cmd)
	o.fleetOptions.bind(cmd)
	o.RouteFlags.Bind(cmd)
	o.BindWorkload(cmd)
	flags.Int64Var(&o.requests, "requests", 0, "also simulate `N` requests")
	flags.Uint64Var(&o.seed, "seed", 1, "random seed for --requests")
	flags.Float64Var(&o.rps, "rps", 0, "total requests per second; shows rates next to shares")
	flagset.ListVar(flags, &o.hashKeys, "hash-key", "KEY", "show which endpoint a hash key goes to (repeatable)", verbatim)
	flags.StringVar(&o.hashKeysFile, "hash-keys", "", "file with one hash key per line")
	flags.BoolVar(&o.explain, "explain", false, "show the computation step by step")
	flags.BoolVar(&o.compare, "compare", false, "add the shares before the what-ifs to JSON and CSV too")
	flags.StringVar(&o.sweep, "sweep", "", "fail 0 to 100% of the endpoints that match `SELECTOR`")
	flags.StringVar(&o.plot, "plot", "", "write a chart of --sweep to this .svg or .png file")
	flagset.NoEnv(flags, "plot")
	flagset.EnumVar(cmd, &o.failures, "failures", "", scenario.Domains(), "fail each of these in turn and rank the outcomes")
	flags.Float64Var(&o.capacity, "capacity", 0, "exit 1 if an endpoint gets more than `RPS` requests per second (needs --rps)")
	flags.Var(&o.maxFailed, "max-failed", "exit 1 if more than `PERCENT` of requests fail or are dropped, now or after any of --failures")
	flagset.ListVar(flags, &o.assertions, "assert", "EXPR", "CEL expression that must be true for each result (repeatable)", verbatim)
	flagset.HasCommas(flags, "assert")
	o.Live.BindOnce(cmd)
	return cmd
}
