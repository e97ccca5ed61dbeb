package inputs

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/status/drift"
)

// proxy is the one Envoy that a run is about.
type proxy struct {
	name      string
	bootstrap []byte         // the JSON in its config dump
	dumped    *corev3.Node   // the node in that
	client    *source.Client // nil for a saved dump
}

func newProxy(name string, bootstrap []byte, client *source.Client) *proxy {
	node, _ := source.ParseNode(bootstrap) // an invalid one is as good as none
	return &proxy{name: name, bootstrap: bootstrap, dumped: node, client: client}
}

// isFromEnvoy tells Envoy's own dump from a copy by fetch, whose node has the id without the metadata.
func (p *proxy) isFromEnvoy() bool { return p.dumped.GetUserAgentBuildVersion() != nil }

// findProxy returns the run's only running Envoy, or nil. If nothing is running and a server is to be asked, it returns the only
// named config dump that Envoy itself wrote. A dump may be old, so it has no say in a run on files alone.
func (set *Set) findProxy() *proxy {
	var candidates []*proxy
	switch running := set.runningClients(); {
	case len(running) > 0:
		candidates = envoysAmong(running)
	case len(set.HeldServers) > 0:
		candidates = set.namedDumps()
	}

	if len(candidates) != 1 || !candidates[0].isFromEnvoy() {
		return nil
	}
	return candidates[0]
}

func (set *Set) runningClients() (running []*Live) {
	for _, in := range set.Live {
		if in.Kind == source.Running {
			running = append(running, in)
		}
	}
	return running
}

// envoysAmong includes those that could not be read, so that an outage does not make another one the run's proxy.
func envoysAmong(running []*Live) (envoys []*proxy) {
	for _, in := range running {
		if in.Scheme == source.CSDS {
			continue
		}
		var bootstrap []byte
		if in.Client != nil {
			bootstrap = in.Client.DumpedBootstrap()
		}
		envoys = append(envoys, newProxy(source.WithoutNames(in.Name, in.Names), bootstrap, in.Client))
	}
	return envoys
}

// namedDumps ignores errors, which the command reports when it loads the same inputs.
func (set *Set) namedDumps() (dumps []*proxy) {
	if len(set.paths) == 0 {
		return nil
	}

	ctx := set.cmd.Context()
	files, _ := gittree.Find(ctx, set.paths, set.inputOptions())
	for _, f := range files {
		if !f.Named {
			continue
		}
		if p := newProxy(f.Name, drift.SavedBootstrap(ctx, f), nil); p.isFromEnvoy() {
			dumps = append(dumps, p)
		}
	}
	return dumps
}

// HasProxies reports whether the inputs have any client, running or saved, that can be compared with a server. isSaved judges
// the files. It ignores errors, which the command reports when it loads the same inputs.
func (set *Set) HasProxies(isSaved func([]*workspace.File) bool) bool {
	isUp := func(in *Live) bool { return in.ReadErr == nil || exit.CodeOf(in.ReadErr) == exit.Usage }
	if slices.ContainsFunc(set.runningClients(), isUp) {
		return true
	}

	names := set.namesWithoutServers()
	if len(names) == 0 {
		return false
	}
	config, err := set.ProjectConfig()
	if err != nil {
		return false
	}
	ws, err := workspace.Open(set.cmd.Context(), config)
	if err != nil {
		return false
	}
	inv, _ := ws.Inventory(set.cmd.Context(), names)
	return inv != nil && isSaved(inv.Files)
}

// nodeToSend returns the node as which a server is asked, or nil if the run has no proxy or a flag names a client.
// The proxy's static clusters are not taken over, so a served cluster that one of them hides is a difference in diff, unless
// the user passes --bootstrap.
func (set *Set) nodeToSend(p *proxy) *connect.ProxyNode {
	if p == nil || set.Connection.NamesClient() {
		return nil
	}

	var current *corev3.Node
	if p.client != nil {
		ctx, cancel := context.WithTimeout(set.cmd.Context(), set.options.Live.Timeout)
		defer cancel()
		current = p.client.Node(ctx)
	}
	return &connect.ProxyNode{Node: cmp.Or(current, p.dumped), Bootstrap: p.bootstrap, Source: p.name}
}

// adoptVersion makes the proxy's version the default of --envoy-version in a set that is being built, if edsctl models it.
func (set *Set) adoptVersion(p *proxy) {
	flag := set.cmd.Flags().Lookup("envoy-version")
	if p == nil || flag == nil || flag.Changed {
		return
	}

	build := p.dumped.GetUserAgentBuildVersion().GetVersion()
	version := fmt.Sprintf("%d.%d", build.GetMajorNumber(), build.GetMinorNumber())
	if version == flag.DefValue || !slices.Contains(fileflags.EnvoyVersions(), version) {
		return
	}

	set.envoyVersion = version
	if !fileflags.SelectsOnlyGRPC(set.client) {
		console.PrintFacts(set.env.Stderr, fmt.Sprintf("note: checking for Envoy %s, the proxy's version", version), "before an upgrade, pass --envoy-version")
	}
}
