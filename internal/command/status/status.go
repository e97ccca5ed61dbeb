package status

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/status/drift"
	"github.com/edsctl/edsctl/internal/task/status/statusview"
)

type statusOptions struct {
	inputs.Options
	connect.Flags
	names            []string
	observe, timeout time.Duration
	concurrency      int
	against          []string
	outputs          []output.Target
}

// statusRun is a check whose sources have been resolved.
type statusRun struct {
	*statusOptions
	reference   drift.Reference // nil without --against
	assignments []string        // those that --name and --against ask for
	proxies     []drift.Source
	skipped     []*drift.Note // about pods
	render      func(output.Target) layout.Options
	outcome     output.Outcome
}

func NewCommand(env *console.Process) *cobra.Command {
	var o statusOptions
	cmd := &cobra.Command{
		Use:   "status SOURCE...",
		Short: "Show which proxies have out-of-date endpoints",
		Long: `Report each proxy as in sync, stale, rejected, disconnected or unreachable.
In sync means connected, with everything that it asked for, and up to date.
Then list the missing, extra and changed endpoints, grouped across proxies,
with the share of traffic affected.

A SOURCE is an Envoy admin interface (HOST:PORT, admin://HOST:PORT or a URL),
pods (k8s://NAMESPACE/POD, k8s://NAMESPACE/deployment/NAME or
k8s://NAMESPACE?selector=LABELS), a gRPC client (csds://HOST:PORT), or saved /config_dump, /clusters and /stats
files. Proxies are compared with each other unless --against names a control
plane, files with assignments, or EndpointSlices (k8s://NAMESPACE or files). A control plane is asked as
each proxy's own node, and the TLS and header flags then apply only to it.

Exits 0 if all proxies are in sync or have no peer to compare with, 1 if not,
3 if one cannot be read or its comparison fails, and 4 if one timed out.`,
		Example: `  edsctl status 10.0.0.1:9901 10.0.0.2:9901 10.0.0.3:9901
  edsctl status 127.0.0.1:9901 --against xds://127.0.0.1:18000
  edsctl status 'k8s://shop?selector=app=web' --against k8s://shop
  kubectl get endpointslices -A -o json | edsctl status dumps/ --against -
  edsctl status 127.0.0.1:9901 --name backend --observe 10s`,
		GroupID: flagset.GroupLive,
		Args:    flagset.AtLeastOne("source"),
		RunE: func(cmd *cobra.Command, args []string) error {
			run, err := o.resolveRun(cmd, env, args)
			if err != nil {
				return err
			}
			return run.outcome.Exit(runStatus(cmd.Context(), env, run))
		},
	}
	o.Files.Bind(cmd)
	o.Profile.Bind(cmd, "input-format", "input-shape", "api-version", "custom-type") // for --against
	o.Flags.Bind(cmd)
	fs := cmd.Flags()
	fs.Lookup("server").Hidden = true // --against names the server
	asText := func(s string) (string, error) { return s, nil }
	flagset.ListVar(fs, &o.against, "against", "SOURCE", "compare with xds://HOST:PORT, k8s://NAMESPACE or files (repeatable)", asText)
	flagset.ListVar(fs, &o.names, "name", "NAME", "only this cluster or assignment (repeatable)", asText)
	fs.DurationVar(&o.observe, "observe", 0, "count requests for this long and compare with the prediction")
	fs.IntVar(&o.concurrency, "concurrency", 8, "number of proxies to read at a time")
	fs.Bool("show-all", false, "do not shorten long lists")
	connect.TimeoutVar(cmd, &o.timeout, "time limit for each proxy and each query of the control plane")
	flagset.LimitFlag(fs, "observe", "a duration like 10s", func() bool { return o.observe >= 0 })
	flagset.LimitFlag(fs, "concurrency", "a number, at least 1", func() bool { return o.concurrency > 0 })
	flagset.NoProject(fs, "against")
	output.TextOrJSONVar(cmd, &o.outputs, "table")
	return cmd
}

// resolveRun resolves the proxies and what they are compared with.
func (o *statusOptions) resolveRun(cmd *cobra.Command, env *console.Process, args []string) (*statusRun, error) {
	if slices.Contains(args, "-") && slices.Contains(o.against, "-") {
		return nil, exit.Usagef("standard input cannot be both a source and --against")
	}
	if err := output.OverInput(o.outputs, output.NamedFiles(cmd, slices.Concat(args, o.against))); err != nil {
		return nil, err
	}

	files := o.OpenFiles(cmd, env)
	reference, names, err := o.resolveReference(cmd, env, files)
	if err != nil {
		return nil, err
	}
	proxies, skipped, err := o.resolveProxies(cmd.Context(), env, files, reference, args)
	if err != nil {
		return nil, err
	}
	return &statusRun{
		statusOptions: o, reference: reference, assignments: slices.Concat(o.names, names),
		proxies: proxies, skipped: skipped, render: output.RenderOptions(cmd, env),
	}, nil
}

func runStatus(ctx context.Context, env *console.Process, r *statusRun) error {
	readings := len(r.proxies)
	if r.observe > 0 {
		readings *= 2
		fmt.Fprintf(env.Stderr, "note: counting requests for %s\n", r.observe)
	}
	progress := console.NewProgress(env, "reading proxies")
	options := drift.Options{
		Reference: r.reference, Names: r.assignments, Observe: r.observe, Concurrency: r.concurrency,
		Timeout: r.timeout, Settle: drift.DefaultSettle, Step: progress.Counter(readings), HasPathMap: len(r.Files.PathMap) > 0,
	}
	done := progress.ShowElapsed()
	report, err := drift.Run(ctx, r.proxies, options)
	done()
	if err != nil {
		return err
	}
	for _, p := range report.Proxies {
		if refusal := drift.Refusal(p.Err); refusal != nil {
			return refusal
		}
	}

	report.Notes = append(report.Notes, r.skipped...)
	r.outcome.AddGaps(statusGaps(report))
	r.outcome.Failure = statusFailure(report)

	write := func(w io.Writer, format string, options layout.Options) error {
		return statusview.Write(w, format, report, options)
	}
	return r.outcome.WriteReports(ctx, env, r.outputs, write, r.render)
}

// statusGaps returns only exit codes for the proxies that were not compared, since the report has the details.
func statusGaps(report *drift.Report) error {
	var errs []error
	for _, p := range report.Proxies {
		switch {
		case errors.Is(p.Err, drift.ErrTimeout), errors.As(p.Err, new(outcome.UnansweredError)):
			errs = append(errs, exit.UnansweredError(nil))
		case p.Err != nil || p.State == drift.Unknown:
			errs = append(errs, exit.WithCode(exit.Failure, nil))
		}
	}
	return errors.Join(errs...)
}

// statusFailure says what is wrong with the proxies, or returns "".
func statusFailure(report *drift.Report) string {
	var names []string
	for _, p := range report.Proxies {
		if p.State != drift.InSync || p.Err != nil {
			names = append(names, fmt.Sprintf("%s (%s)", p.Source, p.State))
		}
	}

	if len(names) > 0 {
		return "the check failed for " + phrase.List(names, phrase.Few)
	}
	if n := report.Deviations(); n > 0 {
		return "the check failed for " + escape.Count(n, "endpoint") + " with an unexpected share"
	}
	return ""
}
