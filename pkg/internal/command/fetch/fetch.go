package fetch

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/author/convert"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/output"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/view/eventview"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
	"github.com/edsctl/edsctl/pkg/xds"
)

type fetchOptions struct {
	connect.Flags
	xdsCheck
	clientFlags
	timeout       time.Duration
	output        string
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

The assignments are validated, and findings go to standard error. If a name
gets no response within --timeout, fetch prints the likely cause and exits 4.`,
		Example: `  edsctl fetch 127.0.0.1:18000 -o table
  edsctl fetch 127.0.0.1:18000/backend --with-clusters -o backend.yaml
  edsctl fetch --bootstrap envoy.yaml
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
	(&output.Redirect{Format: &o.output, Formats: eventview.AssignmentFormats(), Review: reviewFetched}).Bind(cmd)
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
	say := connect.NewRemarks(env, cmd, o.verbose)
	via := connect.Connector{Flags: &o.Flags, WaitsForServer: o.retry}
	finding, cancel := limitIfBare(cmd.Context(), given.url, o.timeout)
	defer cancel()
	from, err := o.locate(finding, env, say, via, given, o.record)
	if err != nil {
		return cmp.Or(cmd.Context().Err(), err)
	}
	ctx, cancel := context.WithTimeout(finding, o.timeout)
	defer cancel()
	if from.client == nil {
		return o.fetchFromServer(ctx, env, say, via, from.server, given.names)
	}

	err = o.fetchFromClient(ctx, env, say, from.client)
	if rest, ok := via.RESTFallback(from.url, from.client); ok {
		say.Address = rest.Address
		return o.fetchFromServer(ctx, env, say, via, from.server.At(rest), given.names)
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

func (o *fetchOptions) fetchFromServer(
	ctx context.Context, env *console.Process, say *connect.Remarks, via connect.Connector, server connect.Server, names []string,
) error {
	sub, err := via.Subscription(ctx, env, say, server, names, o.withListeners)
	if err != nil {
		return err
	}
	sub.Reconnect = o.retry
	check := o.checker(env, &sub.Options)
	needsClusters := !check.Off || o.printsDump() || o.record != ""
	if !needsClusters && !o.FlagSet.Changed("cluster-wait") {
		sub.ClusterWait = 0
	}
	recorder, err := recordServer(ctx, o.record, sub)
	if err != nil {
		return err
	}
	var recordErr error
	waited := o.showWait(env, say)
	if say.Progress != nil {
		sub.OnSilence = say.Progress.HintAtSilence
		sub.OnWait = say.Progress.Note
	}
	fetched, fetchErr := sub.Fetch(ctx, func(ev *xds.Event) error {
		if recordErr = recorder.Record(ev); recordErr != nil {
			return xds.Stop(nil)
		}
		say.Event(ev)
		return check.Event(ev)
	})
	waited()
	if err := errors.Join(recordErr, recorder.Close(), say.Cmd.Context().Err()); err != nil {
		return err
	}
	if set := fetched.Served; set != nil {
		for _, name := range slices.Sorted(maps.Keys(set.Shadowed)) {
			say.Note(set.Shadowed[name].Message)
		}
	}
	hasNoEDS := len(fetched.Tracker.Names()) == 0
	if o.output == "table" || hasNoEDS && !o.printsDump() {
		fetched.AddInline()
	}
	check.CheckInline(fetched.Inline)
	check.CheckRemainingClusters(sub, fetched)
	silences, err := sub.Outcome("fetch", fetched, o.timeout, fetchErr)
	hasTable := o.output == "table" && (len(fetched.Assignments) > 0 || err == nil)
	if hasTable || o.output != "table" {
		if err := o.print(env, say, fetched.Snapshot); err != nil {
			return err
		}
	}
	switch isNamed := len(sub.Names) > 0; {
	case check.Off, o.printsDump(): // a dump has its own note
	case isNamed && sub.ClusterWait > 0:
		say.NoCluster(fetched.WithoutCluster()...)
	case hasTable:
		noteUnseenClusters(say, fetched.Snapshot, isNamed)
	}
	say.NotesAbout("", append(sub.Skipped(fetched, o.printsDump()), fetched.Notes("")...))
	for _, s := range silences[:min(len(silences), phrase.Few)] { // the error names the others
		s.Cause = fetched.LikelyCause(s)
		say.Silence(s, sub.Names)
	}
	var missing error
	if followsTargets := len(sub.Targets) > 0; (o.printsDump() || followsTargets) && fetched.Served != nil {
		for _, m := range fetched.Served.Missing {
			if m.Type == served.Assignments && err != nil { // it is explained above
				continue
			}
			say.Note(m.Problem().Message)
			if o.failOn != output.FailNever && !check.Off {
				missing = exit.FindingsError()
			}
		}
	}
	failed := o.report(say, check, diag.Info, hasTable)
	return errors.Join(err, cmp.Or(failed, missing))
}

// noteUnseenClusters names the assignments whose locality weights were judged without their cluster.
func noteUnseenClusters(say *connect.Remarks, s *source.Snapshot, canRequest bool) {
	isWeighted := func(l *endpointv3.LocalityLbEndpoints) bool { return l.GetLoadBalancingWeight() != nil }
	var names []string
	for _, held := range s.Assignments {
		if r := held.Assignment; r != nil && r.Cluster == nil && slices.ContainsFunc(r.Assignment.GetEndpoints(), isWeighted) {
			names = append(names, held.Name)
		}
	}
	if len(names) == 0 {
		return
	}

	text := "no cluster was checked for " + phrase.QuotedList(names, phrase.Few) + ", and it decides whether locality weights count"
	if canRequest {
		text += "; --cluster-wait 1s requests it"
	}
	say.Note(text)
}

func (o *fetchOptions) printsDump() bool { return o.withClusters || o.withListeners }

// showWait shows progress until its result is called. With -v, the log of messages is the progress.
func (o *fetchOptions) showWait(env *console.Process, say *connect.Remarks) (done func()) {
	if o.verbose > 0 {
		return func() {}
	}
	say.Progress = console.NewProgress(env, "waiting for the server")
	return say.Progress.Countdown(o.timeout)
}

func (o *fetchOptions) print(env *console.Process, say *connect.Remarks, s *source.Snapshot) error {
	switch {
	case o.withListeners:
		return printFullDump(env, say, o.output, s)
	case o.withClusters:
		return printConfigDump(env, say, o.output, s)
	}
	return printAssignments(env, o.output, s)
}

func printAssignments(env *console.Process, format string, s *source.Snapshot) error {
	list := make([]eventview.Assignment, 0, len(s.Assignments))
	for _, held := range s.Assignments {
		a := eventview.Assignment{Name: held.Name, Version: held.Version, Resource: held.Assignment, TypeURL: held.Any.GetTypeUrl(), Wire: held.Any.GetValue()}
		if held.Admin != nil {
			a.Cluster, a.Hosts = held.Admin.Cluster, held.Admin.Hosts
		}
		if a.Resource != nil {
			list = append(list, a)
		}
	}
	return eventview.Assignments(env.DocumentOutput(), format, list, layout.Options{Width: env.Width(env.Stdout)})
}

func printConfigDump(env *console.Process, say *connect.Remarks, format string, s *source.Snapshot) error {
	if s.IsEmpty() {
		return nil
	}
	say.NoCluster(s.WithoutCluster()...)
	dump, err := s.ConfigDump()
	if err != nil {
		return err
	}
	return printMessage(env, format, dump)
}

func printFullDump(env *console.Process, say *connect.Remarks, format string, s *source.Snapshot) error {
	if s.IsEmpty() {
		return nil
	}
	say.NoCluster(s.WithoutCluster()...)
	if s.Served == nil && s.Dump == nil {
		say.Note("listeners and routes are left out, because assignments were named")
	}
	dump, unknownTypes, err := s.FullDump()
	if err != nil {
		return err
	}
	if len(unknownTypes) > 0 {
		say.Note("the settings of these unknown types are left out: " + phrase.List(unknownTypes, phrase.Many))
	}
	return printMessage(env, format, dump)
}

func printMessage(env *console.Process, format string, m proto.Message) error {
	data, err := convert.EncodeMessages(eds.Format(format), m)
	if err != nil {
		return err
	}
	_, err = env.DocumentOutput().Write(data)
	return err
}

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
