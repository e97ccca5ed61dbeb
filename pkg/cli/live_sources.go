package cli

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/internal/parallel"
	"github.com/edsctl/edsctl/pkg/internal/source"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/xds"
)

// liveOptions let a command that reads files also read servers, running clients and recordings.
type liveOptions struct {
	xdsFlags
	timeout         time.Duration
	connectionFlags []string // those without effect on files
}

// bind declares the connection flags, except those to skip and those that the command already has.
func (o *liveOptions) bind(cmd *cobra.Command, skip ...string) {
	all := &cobra.Command{}
	o.xdsFlags.bind(all)
	o.bindClusterWait(all)
	timeoutVar(all, &o.timeout, "how long to wait for a server or proxy")
	all.Flags().Lookup("server").Hidden = true // the source names the server
	o.flags = cmd.Flags()
	all.Flags().VisitAll(func(f *pflag.Flag) {
		if o.flags.Lookup(f.Name) == nil && !slices.Contains(skip, f.Name) {
			o.flags.AddFlag(f)
			if f.Name != "node-id" && f.Name != "node-cluster" {
				o.connectionFlags = append(o.connectionFlags, f.Name)
			}
		}
	})
}

// bindOnce is bind without the flags that do not matter for a single read.
func (o *liveOptions) bindOnce(cmd *cobra.Command) {
	o.bind(cmd, "server", "ack", "keepalive", "refresh-delay")
}

// liveInput is the result of reading one argument.
type liveInput struct {
	source.Ref // zero for a recording
	snapshot   *source.Snapshot
	grpc       bool // the source is a gRPC client, or was asked as one
	notes      bytes.Buffer
	err        error
}

// maxConnections bounds the live sources that are read at once.
const maxConnections = 16

// readLive reads the arguments that are live sources or recordings, for openWorkspace to use. A failure counts as that of a
// file. A gRPC source changes the default of --client.
func (o *sourceOptions) readLive(cmd *cobra.Command, env *Env, args []string) {
	for name, value := range map[string]*string{"node-id": &o.live.nodeID, "node-cluster": &o.live.nodeCluster, "node-locality": &o.live.nodeLocality} {
		*value, _ = cmd.Flags().GetString(name) // the command may have declared it itself
	}
	hasServer := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, string(source.XDS)) })
	inputs := make([]*liveInput, len(args))
	parallel.For(len(args), maxConnections, func(i int) {
		ref, isLive := source.Parse(args[i])
		if !isLive && !isRecording(args[i]) {
			return
		}
		in := &liveInput{Ref: ref}
		ctx, cancel := context.WithTimeout(cmd.Context(), o.live.timeout)
		defer cancel()
		say, shown := &remarks{cmd: cmd, w: &in.notes}, render.OneLine(args[i])
		switch {
		case !isLive:
			in.snapshot, in.err = readRecording(args[i])
		case ref.Scheme == source.XDS:
			in.err = o.readServer(ctx, env, say, shown, in)
		default:
			in.err = o.live.readClient(ctx, env, say, shown, in, hasServer)
		}
		if in.err == nil && len(in.snapshot.Assignments) == 0 {
			in.err = fmt.Errorf("%s: no assignment found", shown)
		}
		inputs[i] = in
	})
	if !slices.ContainsFunc(inputs, func(in *liveInput) bool { return in != nil && in.Scheme != "" }) {
		for _, err := range leaves(refuseFlags(cmd.Flags(), "has no effect without an xds://, admin:// or csds:// source", o.live.connectionFlags...)) {
			fmt.Fprintf(env.Stderr, "note: %s\n", err)
		}
	}
	o.liveInputs = map[string]*liveInput{}
	for i, in := range inputs {
		if in == nil {
			continue
		}
		o.liveInputs[args[i]] = in
		fmt.Fprint(env.Stderr, in.notes.String())
		if in.grpc && !cmd.Flags().Changed("client") {
			o.client = diag.GRPC.String()
		}
	}
}

// externalInputs returns the results of readLive for a workspace.
func (o *sourceOptions) externalInputs() map[string]func() (*eds.File, error) {
	out := map[string]func() (*eds.File, error){}
	for arg, in := range o.liveInputs {
		out[arg] = func() (*eds.File, error) {
			if in.err != nil {
				return nil, in.err
			}
			return in.snapshot.File(arg), nil
		}
	}
	return out
}

func (o *sourceOptions) readServer(ctx context.Context, env *Env, say *remarks, shown string, in *liveInput) error {
	flags, err := o.live.forServer(string(source.XDS), in.Ref)
	if err != nil {
		return err
	}
	sub, err := flags.subscription(ctx, env, say, in.Names)
	if err != nil {
		return err
	}
	in.grpc = sub.Client == diag.GRPC
	check := (&xdsCheck{profile: o.profile, clientFlag: flags.flags.Lookup("client")}).newChecker(env, &sub.Options)
	check.Off = !check.NACKs // the command validates for itself
	tracker, err := xds.Fetch(ctx, sub.Options, sub.Names, func(ev *xds.Event) error {
		say.event(ev)
		sub.Proxy.Attach(ev)
		return check.Event(ev)
	})
	silences, err := sub.Outcome(shown, tracker, o.live.timeout, err)
	if len(silences) > 0 {
		return hint.With(err, "likely cause: "+silences[0].Cause)
	}
	in.snapshot = source.FromTracker(tracker)
	say.notes(sub.Skipped(tracker))
	if o.clusterFile == "" {
		say.noCluster(in.snapshot.WithoutCluster()...)
	}
	return err
}

// readClient reads an Envoy or a gRPC process. hasServer says that the command also has an xds:// source.
func (o *liveOptions) readClient(ctx context.Context, env *Env, say *remarks, shown string, in *liveInput, hasServer bool) error {
	flags := &o.xdsFlags
	if hasServer && strings.HasPrefix(in.Address, "http://") {
		flags = flags.withoutCredentials()
	}
	clients, err := flags.clients(env, string(in.Scheme), in.Ref)
	if err != nil {
		return err
	}
	c := clients[0]
	in.grpc = c.Kind == diag.GRPC
	if in.snapshot, err = c.Read(ctx); err != nil {
		return c.Explain(ctx, err)
	}
	say.clientState(in.snapshot)
	return c.MissingError(shown, in.snapshot.Missing(in.Names))
}
