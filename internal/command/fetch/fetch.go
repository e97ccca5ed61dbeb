package fetch

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
)

type fetchOptions struct {
	connect.Flags
	xdsCheck
	clientFlags
	timeout       time.Duration
	output        string
	redirect      output.Redirect
	verbose       int
	record        string
	withClusters  bool
	withListeners bool
	retry         bool
}

func NewCommand(env *console.Process) *cobra.Command {
	var o fetchOptions
	cmd := &cobra.Command{
		Use:   "fetch [SOURCE] [NAME...]",
		Short: "Get assignments from a control plane or a running proxy",
		Long: `Request the named assignments from a management server, as Envoy or a gRPC
client would, and print them. Without names, request the clusters first and
then the assignment of every EDS cluster. A table also shows the hosts inside
other clusters. With a gRPC bootstrap, a name can be the client's target.

` + sourceHelp + `

Traffic also depends on the cluster, so add --with-clusters if the output is
for simulate or diff. --with-listeners saves the listeners and routes as well.
With either, fetch exits 4 if the server does not list its clusters.

The assignments are validated, and findings go to standard error. If a name
gets no response within --timeout, fetch prints the likely cause and exits 4.`,
		Example: `  edsctl fetch 127.0.0.1:18000 web --node-id edge-1 --node-locality eu/a
  edsctl fetch HOST:PORT --cacert ca.pem --cert client.pem --key client.key
  edsctl fetch --bootstrap envoy.yaml --transport delta -v
  edsctl fetch 127.0.0.1:18000 -o table
  edsctl fetch 127.0.0.1:18000/backend --with-clusters -o backend.yaml
  edsctl fetch istiod.istio-system:15010 --plaintext --as istio-sidecar -o table
  edsctl fetch csds://127.0.0.1:50051`,
		GroupID: flagset.GroupLive,
		RunE:    func(cmd *cobra.Command, args []string) error { return runFetch(cmd, env, &o, args) },
	}
	o.Flags.Bind(cmd)
	o.BindClusterWait(cmd)
	o.xdsCheck.bind(cmd)
	o.clientFlags.bind(cmd)
	o.bindFailOn(cmd)
	connect.TimeoutVar(cmd, &o.timeout, "maximum time to wait for all responses")
	cmd.Flags().BoolVar(&o.retry, "retry", false, "reconnect until --timeout if the connection fails")
	cmd.Flags().CountVarP(&o.verbose, "verbose", "v", "log requests and responses; -vv prints whole messages")
	cmd.Flags().StringVar(&o.record, "record", "", "append every message to this file, for edsctl replay")
	flagset.NoEnv(cmd.Flags(), "record")
	cmd.Flags().BoolVar(&o.withClusters, "with-clusters", false, "print a config dump that also has the clusters and the node's locality")
	cmd.Flags().BoolVar(&o.withListeners, "with-listeners", false, "print a redacted config dump with the listeners, routes, clusters and assignments")
	o.redirect = output.Redirect{Format: &o.output, Formats: eventview.AssignmentFormats(), Review: checkShape}
	o.redirect.Bind(cmd)
	return cmd
}

func runFetch(cmd *cobra.Command, env *console.Process, o *fetchOptions, args []string) error {
	given, err := o.chooseSource(cmd.Context(), env, &o.Flags, args)
	if err != nil {
		return err
	}
	switch {
	case o.output == "yaml" || o.output == "json":
	case o.withListeners:
		return exit.Usagef("--with-listeners needs --output yaml or json")
	case o.withClusters:
		return exit.Usagef("--with-clusters needs --output yaml or json")
	}

	o.redirect.FollowsSource = len(given.names) == 0
	r := &fetchRun{
		fetchOptions: o, env: env, say: connect.NewRemarks(env, cmd, o.verbose),
		via: connect.Connector{Flags: &o.Flags, WaitsForServer: o.retry},
	}
	return r.fetch(cmd.Context(), given)
}

// fetchRun is one run of fetch.
type fetchRun struct {
	*fetchOptions
	env *console.Process
	say *connect.Remarks
	via connect.Connector
}

func (r *fetchRun) fetch(parent context.Context, given givenSource) error {
	finding, cancel := limitIfBare(parent, given.url, r.timeout)
	defer cancel()
	from, err := r.locate(finding, r.env, r.say, r.via, given, r.record)
	if err != nil {
		return cmp.Or(parent.Err(), err)
	}

	ctx, cancel := context.WithTimeout(finding, r.timeout)
	defer cancel()
	if from.client == nil {
		return r.fromServer(ctx, from.server, given.names)
	}

	err = r.fromClient(ctx, from.client)
	if rest, ok := r.via.RESTFallback(from.url, from.client); ok {
		return r.fromServer(ctx, from.server.At(rest), given.names)
	}
	return err
}

// limitIfBare makes the search for a server count towards the timeout. The login to a Kubernetes cluster does not.
func limitIfBare(ctx context.Context, ref *source.Ref, timeout time.Duration) (context.Context, context.CancelFunc) {
	if ref != nil && ref.Bare {
		return context.WithTimeout(ctx, timeout)
	}
	return context.WithCancel(ctx)
}

func (o *fetchOptions) printsDump() bool { return o.withClusters || o.withListeners }

// distinctNames leaves out copies, which no client asks for. A name that is empty is a variable that was not set.
func distinctNames(names []string) ([]string, error) {
	seen := make(map[string]bool, len(names))
	for _, name := range names {
		if name == "" {
			return nil, exit.UsageError(hint.With(errors.New("a name is empty"), "omit it to request all assignments"))
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		copied := seen[name]
		seen[name] = true
		return copied
	}), nil
}
