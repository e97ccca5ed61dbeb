package cli

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/parallel"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/xds"
)

// liveOptions let a command that reads files also read servers, running clients and recordings.
type liveOptions struct {
	xdsFlags
	timeout         time.Duration
	connectionFlags []string // those without effect on files
	wantsState      bool     // a client without assignments is no error if it says why
	focus           string   // see source.Client
	bareAddresses   bool     // see source.Resolver
	onlyFiles       bool     // no source is live; set by readSources
	// With holdsServers, control planes are not read, but collected in heldServers.
	holdsServers bool
	heldServers  []*source.Source
}

// bind declares the connection flags, except those to skip and those that the command already has.
func (o *liveOptions) bind(cmd *cobra.Command, skip ...string) {
	all := &cobra.Command{}
	o.xdsFlags.bind(all)
	o.bindClusterWait(all)
	timeoutVar(all, &o.timeout, "how long to wait for a server or proxy")
	o.flags, o.kube.flags = cmd.Flags(), cmd.Flags()
	all.Flags().VisitAll(func(f *pflag.Flag) {
		if o.flags.Lookup(f.Name) == nil && !slices.Contains(skip, f.Name) {
			o.flags.AddFlag(f)
			if f.Name != "node-id" && f.Name != "node-cluster" {
				o.connectionFlags = append(o.connectionFlags, f.Name)
			}
		}
	})
	releaseUnused(all, cmd)
}

// bindOnce is bind without the flags that do not matter for a single read.
func (o *liveOptions) bindOnce(cmd *cobra.Command) {
	o.bind(cmd, "ack", "keepalive", "refresh-delay")
}

// withServer adds the source for --server to the arguments, unless an xds:// without an address already stands for it.
func (o *liveOptions) withServer(args []string) []string {
	isServer := func(arg string) bool {
		ref, _ := source.Parse(arg)
		return ref.Scheme == source.XDS && ref.Address == ""
	}
	if !isOnCommandLine(o.flags.Lookup("server")) || slices.ContainsFunc(args, isServer) {
		return args
	}
	return append(slices.Clip(args), string(source.XDS))
}

// liveInput is the result of reading a source that the workspace cannot read as a file.
type liveInput struct {
	*source.Source
	snapshot   *source.Snapshot
	fetched    *source.Fetched // set for a control plane
	objects    []byte          // a Kubernetes List, in place of a snapshot
	grpc       bool            // the source is a gRPC client, or was asked as one
	notes      bytes.Buffer
	err        error
	unanswered error // says what the snapshot of a control plane lacks
}

// readSources resolves and reads the arguments for openWorkspace, and returns the names of the sources in args. A k8s://
// argument stands for all its proxies in args, and for one in singles. A failure counts as that of a file. A gRPC source
// changes the default of --client.
func (o *sourceOptions) readSources(cmd *cobra.Command, env *Env, args, singles []string) (names []string) {
	ctx, flags := cmd.Context(), cmd.Flags()
	// The command may have declared these flags itself.
	o.live.nodeID, _ = flags.GetString("node-id")
	o.live.nodeCluster, _ = flags.GetString("node-cluster")
	o.live.nodeLocality, _ = flags.GetString("node-locality")

	o.live.besideControlPlane = slices.ContainsFunc(slices.Concat(args, singles), source.IsControlPlane)
	resolver := o.live.resolver(env)
	resolver.BareAddresses = o.live.bareAddresses
	sources := resolver.Resolve(ctx, args...)
	for _, s := range sources {
		names = append(names, s.Name)
	}
	resolver.Pods = source.FirstProxy
	sources = append(sources, resolver.Resolve(ctx, singles...)...)

	o.live.onlyFiles = !slices.ContainsFunc(sources, func(s *source.Source) bool { return s.Kind != source.Path || s.Err != nil })
	if o.live.onlyFiles {
		const why = "has no effect without an xds://, admin://, csds:// or k8s:// source"
		for _, err := range leaves(refuseFlags(flags, why, o.live.connectionFlags...)) {
			fmt.Fprintf(env.Stderr, "note: %s\n", err)
		}
	}
	var bare, others, leading []*source.Source
	var otherNames []string
	for _, s := range sources {
		switch {
		case s.Bare:
			bare = append(bare, s)
		case s.Kind == source.ControlPlane && o.live.holdsServers:
			o.live.heldServers = append(o.live.heldServers, s)
			if len(bare) == 0 {
				leading = append(leading, s)
			}
		default:
			others = append(others, s)
			otherNames = append(otherNames, s.Name)
		}
	}
	o.liveInputs = map[string]*liveInput{}
	o.readLive(cmd, env, others)
	if len(bare) > 0 {
		o.readBareAddresses(cmd, env, bare, append(otherNames, o.probeServers(cmd, env, leading)...))
	}
	return names
}

// readLive adds the sources that are not plain files to liveInputs.
func (o *sourceOptions) readLive(cmd *cobra.Command, env *Env, sources []*source.Source) {
	inputs := make([]*liveInput, len(sources))
	done := readingProgress(env, sources)
	waiting := newProgress(env, "")
	parallel.For(len(sources), source.MaxConnections, func(i int) {
		if s := sources[i]; s.Kind != source.Path || s.Err != nil || isRecording(s.Name) {
			in := &liveInput{Source: s}
			in.err = o.read(cmd.Context(), env, &remarks{cmd: cmd, w: &in.notes, progress: waiting}, in)
			inputs[i] = in
		}
	})
	done()
	for _, in := range inputs {
		if in == nil {
			continue
		}
		o.liveInputs[in.Name] = in
		o.outcome.addGaps(in.unanswered)
		fmt.Fprint(env.Stderr, in.notes.String())
		if in.grpc && !cmd.Flags().Changed("client") {
			o.client = diag.GRPC.String()
		}
	}
}

// addLiveInputs hands the results of readLive to a workspace.
func (o *sourceOptions) addLiveInputs(c *workspace.Config) {
	c.External = map[string]func() (*eds.File, error){}
	c.Subject = o.live.focus
	c.Documents = map[string][]byte{}
	for name, in := range o.liveInputs {
		switch {
		case in.err != nil:
			c.External[name] = func() (*eds.File, error) { return nil, in.err }
		case in.objects != nil:
			c.Documents[name] = in.objects
		default:
			in.snapshot.Loading = eds.Options{EnvoyVersion: c.Profile.Validation.EnvoyVersion, AssignmentsOnly: c.Profile.Validation.AssignmentsOnly}
			c.External[name] = func() (*eds.File, error) { return in.snapshot.File(name), nil }
		}
	}
}

func (o *sourceOptions) read(ctx context.Context, env *Env, say *remarks, in *liveInput) (err error) {
	say.notesAbout(in.Arg, in.Notes)
	if in.Err != nil {
		return in.Err
	}

	flags := o.live.xdsFlags
	if in.Kind == source.Unidentified {
		if err := o.live.identifySource(ctx, env, say, &flags, in.Source); err != nil {
			return err
		}
	}

	switch in.Kind {
	case source.Objects, source.Slices:
		var notes diag.Notes
		in.objects, notes, err = in.ReadObjects(ctx)
		say.notesAbout(in.Arg, notes)
		return err
	case source.ControlPlane:
		err = o.readServer(ctx, env, say, flags, in)
	case source.Running:
		err = o.live.readClient(ctx, say, in)
		if err == nil && o.live.wantsState && len(in.Client.State().Facts) > 0 {
			return nil
		}
		if !o.live.holdsServers && flags.fallBackToREST(&in.Ref, in.Client) {
			in.Kind, in.Client = source.ControlPlane, nil
			err = o.readServer(ctx, env, say, flags, in)
		}
	case source.Path:
		in.snapshot, err = readRecording(in.Name)
	}

	if err == nil && in.snapshot.IsEmpty() {
		return fmt.Errorf("%s: no assignment found", render.OneLine(in.Name))
	}
	return err
}

// identifySource makes an address without a scheme a control plane or a running Envoy. Its name stays as it was given.
func (o *liveOptions) identifySource(ctx context.Context, env *Env, say *remarks, flags *xdsFlags, s *source.Source) (err error) {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	if s.Ref, err = flags.identify(ctx, env, say, s.Ref); err != nil {
		return err
	}
	s.Kind = source.ControlPlane
	if s.Scheme == source.Admin {
		proxy := flags.resolver(env).ResolveFlag(ctx, "source", s.Scheme, s.Address, s.Names)
		s.Kind, s.Client = source.Running, proxy.Client
		return proxy.Err
	}
	return nil
}

func (o *sourceOptions) readServer(ctx context.Context, env *Env, say *remarks, given xdsFlags, in *liveInput) error {
	ctx, cancel := context.WithTimeout(ctx, o.live.timeout)
	defer cancel()

	flags, err := given.forServer(string(source.XDS), in.Ref)
	if err != nil {
		return err
	}
	sub, err := flags.subscription(ctx, env, say, in.Names, true)
	if err != nil {
		return err
	}
	in.grpc = sub.Client == diag.GRPC
	if say.progress != nil {
		sub.OnSilence = say.progress.hintAtSilence
		sub.OnWait = say.progress.note
	}

	check := (&xdsCheck{profile: o.profile, clientFlag: flags.flags.Lookup("client")}).newChecker(env, &sub.Options)
	check.Off = !check.NACKs // the command validates for itself
	in.fetched, err = sub.Fetch(ctx, func(ev *xds.Event) error {
		say.event(ev)
		return check.Event(ev)
	})

	silences, err := sub.Outcome(render.OneLine(in.Name), in.fetched, o.live.timeout, err)
	if len(silences) > 0 && (in.fetched.Served == nil || silences[0].Name == "") { // otherwise a finding has the cause
		err = hint.With(err, append([]string{"likely cause: " + in.fetched.LikelyCause(silences[0])}, hint.Of(err)...)...)
	}
	if err != nil && (exitCodeOf(err) != exitUnanswered || in.fetched.IsEmpty()) {
		return err
	}

	in.unanswered = err
	in.snapshot = in.fetched.Snapshot
	say.notesAbout("", sub.Skipped(in.fetched, true))
	if o.clusterFile == "" {
		say.noCluster(in.snapshot.WithoutCluster()...)
	}
	return nil
}

// unreadTypes names the types of resources that the servers did not supply.
func (o *sourceOptions) unreadTypes() (nouns []string) {
	for _, in := range o.liveInputs {
		if in.snapshot != nil && !in.snapshot.Loading.AssignmentsOnly {
			nouns = append(nouns, in.snapshot.UnreadTypes()...)
		}
	}
	slices.Sort(nouns)
	return slices.Compact(nouns)
}

// readClient reads an Envoy or a gRPC process.
func (o *liveOptions) readClient(ctx context.Context, say *remarks, in *liveInput) (err error) {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	c := in.Client
	in.grpc = c.Kind == diag.GRPC
	if o.focus != "" {
		c.Focus = []string{o.focus}
	}
	in.snapshot, err = c.ReadWithState(ctx)
	if err != nil {
		return c.Explain(ctx, err)
	}
	if set := in.snapshot.Served; set != nil && o.wantsState {
		set.Missing = nil // the client's state has the same facts, with their evidence
	}
	say.clientState(in.snapshot)
	return c.MissingError(render.OneLine(in.Name), in.snapshot.Missing(c.Names))
}

// notesAbout prints notes, each after the argument that it is about unless that is empty. Routine ones need -v.
func (r *remarks) notesAbout(arg string, notes diag.Notes) {
	verbose, _ := r.cmd.Flags().GetCount("verbose") // r.verbose is set only where -v also logs requests
	for _, note := range notes {
		if note.Routine && verbose == 0 {
			continue
		}
		note.File = arg
		r.note(note.Format(adviceFor(r.cmd)))
	}
}
