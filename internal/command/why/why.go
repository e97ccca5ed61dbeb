package why

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
	"github.com/edsctl/edsctl/internal/task/why/whyview"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

type whyOptions struct {
	inputs.Options
	whatif.RouteFlags
	name, endpoint string
	window         time.Duration
	outputs        []output.Target
}

// whyRun is a question whose live sources have been read.
type whyRun struct {
	inputs   *inputs.Set
	outputs  []output.Target
	outcome  *output.Outcome
	question diagnose.Question
	config   workspace.Config
	render   func(output.Target) layout.Options
}

func NewCommand(env *console.Process) *cobra.Command {
	var o whyOptions
	cmd := &cobra.Command{
		Use:   "why [SOURCE...]",
		Short: "Say why requests fail, an update is not applied or a host is idle",
		Long: `Follow the chain from the control plane to the listener, route, cluster,
assignment, priority, locality and host, and print the causes, most severe
first. Each has its evidence and the change that fixes it. For what could not
be checked, print the command that collects the evidence.

A SOURCE is a running proxy (HOST:PORT, admin://, csds:// or k8s://), its saved
/config_dump, /clusters and /stats pages, its log or access log, a control
plane (xds://) or configuration files. The default is the current directory.
A proxy is compared with the control plane, which is asked as the proxy's node,
and with the files that define its resources.

A running Envoy is read twice, and judged by the requests in between. Requests
fail if 5% of those of a listener or cluster, or nearly all of those of a host,
get a 5xx, a reset or a refusal, and they are too many to be chance.

Exits 1 if requests fail or configuration is not being applied, even if that is
only possible.`,
		Example: `  edsctl why 127.0.0.1:9901
  edsctl why 127.0.0.1:9901 --endpoint 192.0.2.2
  edsctl why 127.0.0.1:9901 xds://127.0.0.1:18000
  edsctl why k8s://shop/web-7d9f --route cart.shop:8080/
  edsctl why dump.json clusters.txt --endpoint 192.0.2.9:8080
  kubectl logs web-7d9f -c istio-proxy | edsctl why -`,
		GroupID: flagset.GroupCheck,
		RunE: func(cmd *cobra.Command, args []string) error {
			run, err := o.resolveRun(cmd, env, args)
			if err != nil {
				return err
			}
			return run.outcome.Exit(runWhy(cmd.Context(), env, run))
		},
	}
	flags := cmd.Flags()
	o.Files.Bind(cmd)
	o.BindRender(cmd)
	o.Profile.Bind(cmd, "input-format", "input-shape", "api-version", "client", "source", "cluster-origin", "envoy-version", "custom-type")
	flags.StringVar(&o.ClusterFile, "cluster", "", "file or glob with the clusters and their routes")
	flags.StringVar(&o.name, "name", "", "ask only about the cluster or assignment with this name")
	flagset.CompleteFlag(cmd, "name", flagset.AssignmentNames)
	flags.StringVar(&o.endpoint, "endpoint", "", "explain the share of the hosts that match `SELECTOR`")
	o.BindRequest(cmd)
	flags.StringVar(&o.Listener, "listener", "", "`NAME`, address or port of the listener for --route")
	flagset.NoEnv(flags, "name", "endpoint")
	output.TextOrJSONVar(cmd, &o.outputs, "text")
	flags.Bool("show-all", false, "do not shorten long lists, and print routine notes too")
	o.bindObserve(cmd)
	inputs.BindNodeFlags(flags)
	o.BindWorkload(cmd)
	o.Live.BindOnce(cmd)
	return cmd
}

// resolveRun reads the live sources, and completes the question with what they say.
func (o *whyOptions) resolveRun(cmd *cobra.Command, env *console.Process, args []string) (*whyRun, error) {
	q, err := o.parseQuestion(cmd)
	if err != nil {
		return nil, err
	}
	mesh, err := o.ResolveWorkload(cmd, istio.FirstReplica)
	if err != nil {
		return nil, err
	}

	args = o.Live.WithServer(args)
	if len(args) == 0 {
		args = env.AssumeDirectory()
	}
	if err := output.OverInput(o.outputs, output.NamedFiles(cmd, args)); err != nil {
		return nil, err
	}

	set, sources, err := o.readInputs(cmd, env, args, mesh)
	if err != nil {
		return nil, err
	}

	q.Sources = sources
	q.Unread = slices.Concat(refusedClusters(set), unreadRoutes(set))
	q.Live = map[string]*source.Client{}
	for name, in := range set.Live {
		if in.Bare && exit.CodeOf(in.Err) == exit.Usage {
			return nil, in.Err
		}
		q.Live[name] = in.Client
	}

	q.Container = o.firstContainer(set.Names, q.Live)
	for _, arg := range o.Live.Kube.KubectlArgs() {
		q.KubectlFlags += " " + arg
	}

	set, err = set.WithRenderings()
	if err != nil {
		return nil, err
	}
	config, err := set.WorkspaceConfig()
	if err != nil {
		return nil, err
	}

	q.Observed = o.observe(cmd, env, set, config, &q)
	return &whyRun{
		inputs: set, outputs: o.outputs, outcome: set.NewOutcome(),
		question: q, config: config, render: output.RenderOptions(cmd, env),
	}, nil
}

func runWhy(ctx context.Context, env *console.Process, r *whyRun) error {
	report, err := diagnose.RunForClients(ctx, r.config, r.inputs.Names, r.question)
	err = suggestNarrowing(err)
	switch {
	case errors.As(err, new(diagnose.QuestionError)):
		return exit.UsageError(err)
	case errors.Is(err, diagnose.ErrNothingFound):
		return hint.With(fmt.Errorf("why: %w in %s", err, escape.Count(len(r.inputs.Names), "source")),
			"pass a whole bootstrap, listener, route configuration or cluster of the v3 API, or the proxy's admin address or log")
	case report == nil:
		return diagnose.ExplainReplyAsName(err, r.inputs.Names)
	}

	r.outcome.AddGaps(err)
	if report.Failed() {
		r.outcome.Failure = "found a cause of failing requests or updates"
	}

	nameEvidence(report, r.inputs.Rendered)
	addAccessFlags(report.Unchecked, r.inputs)
	report = redact.HideConfidential(report, env.Confidential)
	write := func(w io.Writer, format string, options layout.Options) error {
		return whyview.Write(w, format, report, options)
	}
	return r.outcome.WriteReports(ctx, env, r.outputs, write, r.render)
}

// clusterName matches a word without an extension or a directory, and the name of one of Istio's clusters.
var clusterName = lazy.Regexp(`^(\w[\w-]*|\w+\|[\w.|*-]+)$`)

// suggestNarrowing adds a hint to the error of each missing file whose name looks like an IP address or a cluster.
func suggestNarrowing(err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	return errors.Join(grouping.Map(exit.Leaves(err), func(leaf error) error {
		name, _, _ := strings.Cut(leaf.Error(), ": ")
		_, notIP := netip.ParseAddr(name)
		switch {
		case !errors.Is(leaf, fs.ErrNotExist):
		case notIP == nil:
			return hint.With(leaf, "to ask about an endpoint, use --endpoint "+cmdline.Quote(name), "to read a running Envoy, add the port of its admin interface")
		case clusterName().MatchString(name):
			return hint.With(leaf, "to ask about a cluster, use --name "+cmdline.Quote(name))
		}
		return leaf
	})...)
}

// nameEvidence adds the template and the object to the evidence in renderings.
func nameEvidence(report *diagnose.Report, rendered rendering.Outputs) {
	for _, cause := range report.Causes {
		for i, e := range cause.Evidence {
			cause.Evidence[i].File = rendered.Place(e.File, e.Line)
		}
	}
}

// firstContainer returns the arguments of kubectl for the first source that is a pod, or "".
func (o *whyOptions) firstContainer(names []string, live map[string]*source.Client) string {
	for _, name := range names {
		if c := live[name]; c != nil && c.Container != nil {
			return strings.Join(slices.Concat(c.Container, o.Live.Kube.KubectlArgs()), " ")
		}
	}
	return ""
}

func (o *whyOptions) parseQuestion(cmd *cobra.Command) (q diagnose.Question, err error) {
	q = diagnose.Question{Name: o.name, Listener: o.Listener, Advice: flagset.AdviceFor(cmd), VersionKnown: cmd.Flags().Changed("envoy-version")}
	if len(o.Workloads) == 0 && !o.AllWorkloads {
		delete(q.Advice, diag.NeedsLocality) // the flag then describes only the node that asks a control plane
	}
	switch {
	case o.Route != "":
		q.Request, err = o.ParseRequest()
		if err != nil {
			return q, err
		}
	case o.UsesRoutes():
		return q, exit.Usagef("--listener, --method and --request-header need --route")
	}
	if o.endpoint != "" {
		s, err := selector.Parse(o.endpoint)
		if err != nil {
			return q, exit.Usagef("--endpoint: %w", err)
		}
		q.Endpoints = &s
	}
	return q, nil
}
