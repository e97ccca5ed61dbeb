package inputs

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// LiveOptions let a command that reads files also read servers, running clients and recordings.
type LiveOptions struct {
	connect.Flags
	Timeout         time.Duration
	connectionFlags []string // those without effect on files
}

// Bind declares the connection flags, except those to skip and those that the command already has.
func (o *LiveOptions) Bind(cmd *cobra.Command, skip ...string) {
	all := &cobra.Command{}
	o.Flags.Bind(all)
	o.BindClusterWait(all)
	connect.TimeoutVar(all, &o.Timeout, "how long to wait for a server or proxy")
	o.UseFlagSet(cmd.Flags())
	all.Flags().VisitAll(func(f *pflag.Flag) {
		if o.FlagSet.Lookup(f.Name) == nil && !slices.Contains(skip, f.Name) {
			o.FlagSet.AddFlag(f)
			if f.Name != "node-id" && f.Name != "node-cluster" {
				o.connectionFlags = append(o.connectionFlags, f.Name)
			}
		}
	})
}

// BindOnce is Bind without the flags that do not matter for a single read.
func (o *LiveOptions) BindOnce(cmd *cobra.Command) {
	o.Bind(cmd, "ack", "keepalive", "refresh-delay")
}

// WithServer adds the source for --server to the arguments, unless an xds:// without an address already stands for it.
func (o *LiveOptions) WithServer(args []string) []string {
	isServer := func(arg string) bool {
		ref, _ := source.Parse(arg)
		return ref.Scheme == source.XDS && ref.Address == ""
	}
	if !flagset.IsOnCommandLine(o.FlagSet.Lookup("server")) || slices.ContainsFunc(args, isServer) {
		return args
	}
	return append(slices.Clip(args), string(source.XDS))
}

// connectionFor returns how the sources in args are reached.
func (o *LiveOptions) connectionFor(args []string) connect.Connector {
	return connect.Connector{Flags: &o.Flags, BesideControlPlane: slices.ContainsFunc(args, source.IsControlPlane)}
}

// Live is the result of reading a source that the workspace cannot read as a file.
type Live struct {
	*source.Source
	snapshot   *source.Snapshot
	Fetched    *source.Fetched // set for a control plane
	objects    []byte          // a Kubernetes List, in place of a snapshot
	GRPC       bool            // the source is a gRPC client, or was asked as one
	notes      bytes.Buffer
	ReadErr    error
	unanswered error              // says what the snapshot of a control plane lacks
	held       *connect.ProbedRef // set if contacting the source has shown a control plane, which is not read yet
}

// wholeProxy returns all that was read of an Envoy whose address ends in names, and nil for other inputs.
func (set *Set) wholeProxy(name string) *eds.File {
	in := set.Live[name]
	if in == nil || in.snapshot == nil {
		return nil
	}
	return in.snapshot.Unnarrowed(name)
}

// readSources resolves the sources of the request, and reads all but the control planes, which it holds back.
func (set *Set) readSources() {
	ctx := set.cmd.Context()
	resolver := set.Connection.Resolver(set.env)
	resolver.BareAddresses = set.request.BareAddresses
	sources := resolver.Resolve(ctx, set.request.Args...)
	for _, s := range sources {
		set.Names = append(set.Names, s.Name)
	}
	resolver.Pods = source.FirstProxy
	sources = append(sources, resolver.Resolve(ctx, set.request.Singles...)...)

	set.OnlyFiles = !slices.ContainsFunc(sources, func(s *source.Source) bool { return s.Kind != source.Path || s.Err != nil })
	if set.OnlyFiles {
		set.noteUnusedFlags()
	}

	var bare, others []*source.Source
	var otherNames []string
	var leading []HeldServer
	for _, s := range sources {
		switch {
		case s.Bare:
			bare = append(bare, s)
		case s.Kind == source.ControlPlane:
			held := HeldServer{Source: s, Probed: connect.ProbedRef{Ref: s.Ref}}
			set.HeldServers = append(set.HeldServers, held)
			if len(bare) == 0 {
				leading = append(leading, held)
			}
		default:
			others = append(others, s)
			otherNames = append(otherNames, s.Name)
		}
		if s.Kind == source.Path && s.Err == nil {
			set.paths = append(set.paths, s.Name)
		}
	}

	set.readLive(others)
	if len(bare) > 0 {
		set.readBareAddresses(bare, append(otherNames, set.probeServers(leading)...))
	}
}

// noteUnusedFlags names the connection flags of a run that reads only files.
func (set *Set) noteUnusedFlags() {
	names := set.options.Live.connectionFlags
	if set.Istio != nil { // the translation uses the locality
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "node-locality" })
	}

	const why = "has no effect without an xds://, admin://, csds:// or k8s:// source"
	for _, err := range exit.Leaves(flagset.RefuseFlags(set.cmd.Flags(), why, names...)) {
		fmt.Fprintf(set.env.Stderr, "note: %s\n", err)
	}
}

// readLive adds the sources that are not plain files to a set that is being built.
func (set *Set) readLive(sources []*source.Source) {
	set.readEach(sources, func(say *connect.Remarks, i int, in *Live) error { return set.read(set.cmd.Context(), say, in) })
}

// readEach is readLive with another way to read a source, which has the index i.
func (set *Set) readEach(sources []*source.Source, read func(say *connect.Remarks, i int, in *Live) error) {
	inputs := make([]*Live, len(sources))
	done := console.ReadingProgress(set.env, sources)
	waiting := console.NewProgress(set.env, "")
	parallel.For(len(sources), source.MaxConnections, func(i int) {
		if s := sources[i]; s.Kind != source.Path || s.Err != nil || xds.IsRecording(s.Name) {
			in := &Live{Source: s}
			in.ReadErr = read(&connect.Remarks{Cmd: set.cmd, Out: &in.notes, Progress: waiting}, i, in)
			inputs[i] = in
		}
	})
	done()
	for _, in := range inputs {
		if in == nil {
			continue
		}
		fmt.Fprint(set.env.Stderr, in.notes.String())
		if in.held != nil {
			set.HeldServers = append(set.HeldServers, HeldServer{Source: in.Source, Probed: *in.held})
			continue
		}
		set.Live[in.Name] = in
		if in.unanswered != nil {
			set.gaps = append(set.gaps, in.unanswered)
		}
		if in.GRPC && !set.cmd.Flags().Changed("client") {
			_, libraries := fileflags.SelectedClients(set.client)
			set.client = libraries.String()
		}
	}
}

// addLiveInputs hands the results of readLive to a workspace.
func (set *Set) addLiveInputs(c *workspace.Config) {
	c.External = map[string]func() (*eds.File, error){}
	c.WholeProxy = set.wholeProxy
	c.Subject = set.request.Focus
	c.Documents = map[string][]byte{}
	for name, in := range set.Live {
		switch {
		case in.ReadErr != nil:
			c.External[name] = func() (*eds.File, error) { return nil, in.ReadErr }
		case in.objects != nil:
			c.Documents[name] = in.objects
		default:
			in.snapshot.Loading = eds.Options{EnvoyVersion: c.Profile.Validation.EnvoyVersion, AssignmentsOnly: c.Profile.Validation.AssignmentsOnly}
			c.External[name] = func() (*eds.File, error) { return in.snapshot.File(name), nil }
		}
	}
}

func (set *Set) read(ctx context.Context, say *connect.Remarks, in *Live) (err error) {
	say.NotesAbout(in.Arg, in.Notes)
	if in.Err != nil {
		return in.Err
	}

	ref := connect.ProbedRef{Ref: in.Ref}
	if in.Kind == source.Unidentified {
		if ref, err = set.identifySource(ctx, say, in.Source); err != nil {
			return err
		}
	}

	switch in.Kind {
	case source.Objects, source.Slices:
		var notes diag.Notes
		in.objects, notes, err = in.ReadObjects(ctx)
		say.NotesAbout(in.Arg, notes)
		return err
	case source.ControlPlane:
		in.held = &ref
		return nil
	case source.Running:
		err = set.readClient(ctx, say, in)
		reportsFacts := set.request.WantsState || in.GRPC
		if err == nil && reportsFacts && len(in.Client.State().Facts) > 0 {
			return nil
		}
		if rest, ok := set.Connection.RESTFallback(&in.Ref, in.Client); ok && !set.request.HoldsServers {
			in.Ref = rest.Ref
			in.Kind, in.Client = source.ControlPlane, nil
			in.held = &rest
			return nil
		}
	case source.Path:
		in.snapshot, err = connect.ReadRecording(in.Name)
	}

	if err != nil {
		return err
	}
	return in.checkContent()
}

// checkContent returns an error if a source that was read has nothing to work on.
func (in *Live) checkContent() error {
	if in.snapshot.IsEmpty() {
		return fmt.Errorf("%s: no assignment found", layout.OneLine(in.Name))
	}
	return nil
}

// identifySource makes an address without a scheme a control plane or a running Envoy. Its name stays as it was given.
func (set *Set) identifySource(ctx context.Context, say *connect.Remarks, s *source.Source) (connect.ProbedRef, error) {
	ctx, cancel := context.WithTimeout(ctx, set.options.Live.Timeout)
	defer cancel()
	ref, err := set.Connection.Identify(ctx, set.env, say, s.Ref)
	s.Ref = ref.Ref
	if err != nil {
		return ref, err
	}
	s.Kind = source.ControlPlane
	if s.Scheme == source.Admin {
		proxy := set.Connection.Resolver(set.env).ResolveFlag(ctx, "source", s.Scheme, s.Address, s.Names)
		s.Kind, s.Client = source.Running, proxy.Client
		return ref, proxy.Err
	}
	return ref, nil
}

func (set *Set) readServer(ctx context.Context, say *connect.Remarks, ref connect.ProbedRef, in *Live) error {
	if in.Err != nil {
		return in.Err
	}

	need := set.clusterNeed(in.Names) // before the timeout begins, because it may wait for a pipe
	ctx, cancel := context.WithTimeout(ctx, set.options.Live.Timeout)
	defer cancel()

	server, err := set.Connection.ServerOf(string(source.XDS), ref)
	if err != nil {
		return err
	}
	sub, err := set.Connection.Subscription(ctx, set.env, say, server, in.Names, true)
	if err != nil {
		return err
	}
	sub.ReportsMissing = true
	sub.ClusterNeed = need
	in.GRPC = sub.Client == diag.GRPC
	if say.Progress != nil {
		sub.OnSilence = say.Progress.HintAtSilence
		sub.OnWait = say.Progress.Note
	}

	profile := set.Profile()
	profile.Client = set.options.Client // a gRPC source does not change what a server is asked for
	validation := profile.Resolve(set.env.ClientGetenv()).Validation
	check := connect.NewChecker(validation, set.cmd.Flags().Changed("client"), &sub.Options)
	check.Off = !check.NACKs // the command validates for itself
	sub.JudgedFor = check.Options.Clients
	in.Fetched, err = sub.Fetch(ctx, func(ev *xds.Event) error {
		say.Event(ev)
		return check.Event(ev)
	})

	isLate := in.Fetched.IsLate(served.Clusters) || in.Fetched.IsLate(served.Listeners)
	if isLate && sub.HasAnswered() && in.Fetched.IsEmpty() { // no report will say so
		say.NotesAbout("", in.Fetched.Notes(""))
	}
	err = sub.Outcome(layout.OneLine(in.Name), in.Fetched, set.options.Live.Timeout, err)
	if err != nil && (exit.CodeOf(err) != exit.Unanswered || in.Fetched.IsEmpty()) {
		return err
	}

	in.unanswered = err
	in.snapshot = in.Fetched.Snapshot
	in.snapshot.IsRefusalReported = set.reportsRefusal(in)
	say.NotesAbout("", sub.Skipped(in.Fetched, true))
	if set.options.ClusterFile == "" {
		say.NotesAbout("", in.snapshot.ClusterNotes())
	}
	return in.checkContent()
}

// reportsRefusal reports whether the command's report would make a note about refused clusters redundant.
func (set *Set) reportsRefusal(in *Live) bool {
	if len(in.Names) > 0 {
		return set.request.ReportsNoCluster
	}
	return set.request.ReportsUnread && !in.Fetched.IsOwedClusters()
}

// LeavesRefusalToReport reports whether locality weights depend on refused clusters, and only the command's report can say so.
func (set *Set) LeavesRefusalToReport() bool {
	for _, in := range set.Live {
		if in.snapshot != nil && in.snapshot.IsRefusalReported && len(in.snapshot.RefusedTypes()) > 0 {
			return set.options.ClusterFile == ""
		}
	}
	return false
}

// HasLateClusters reports whether the source is a control plane whose clusters did not come in time.
func (in *Live) HasLateClusters() bool {
	return in.Fetched != nil && in.Fetched.IsLate(served.Clusters)
}

// ExplainUnknownName adds a hint to the error for --name, if the name may be that of a cluster which did not come in time.
func (set *Set) ExplainUnknownName(err error) error {
	for _, in := range set.Live {
		if in.HasLateClusters() {
			return hint.Add(err, source.LateClustersHint)
		}
	}
	return err
}

// UnreadTypes names what the live sources did not supply.
func (set *Set) UnreadTypes() (nouns []string) {
	for _, in := range set.Live {
		if in.snapshot == nil {
			continue
		}
		nouns = append(nouns, in.snapshot.UnreadTypes()...)
		if set.options.ClusterFile == "" {
			nouns = append(nouns, in.snapshot.RefusedTypes()...)
		}
	}
	slices.Sort(nouns)
	return slices.Compact(nouns)
}

// UnreadSiblings returns source.Fetched.UnreadSiblings for a control plane, and nil for any other input.
func (set *Set) UnreadSiblings(name string) []string {
	in := set.Live[name]
	if in == nil || in.Fetched == nil {
		return nil
	}
	return in.Fetched.UnreadSiblings
}

// readClient reads an Envoy or a gRPC process.
func (set *Set) readClient(ctx context.Context, say *connect.Remarks, in *Live) (err error) {
	ctx, cancel := context.WithTimeout(ctx, set.options.Live.Timeout)
	defer cancel()
	c := in.Client
	in.GRPC = c.Kind == diag.GRPC
	if set.request.Focus != "" {
		c.Focus = []string{set.request.Focus}
	}
	in.snapshot, err = c.Read(ctx, source.AsFile)
	if err != nil {
		return c.Explain(ctx, err)
	}
	say.KeptHosts(in.snapshot)

	missing := in.snapshot.Missing(c.Names)
	if len(missing) > 0 { // there will be no report, and the state may be the reason
		say.Faults(in.snapshot.Faults(), false)
	}
	return c.MissingError(layout.OneLine(in.Name), in.snapshot, missing)
}
