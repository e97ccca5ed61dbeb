package connect

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// chooseProtocol applies the preset, the bootstrap and a REST URL to the protocol in o, and returns what they leave open.
func (f *Flags) chooseProtocol(o *xds.Options, server Server, preset xds.Preset, b *xds.Bootstrap) (source.OpenChoices, error) {
	f.choose("transport-version", "", string(b.Version), func(s string) { o.TransportVersion = xds.Version(s) })
	f.choose("resource-version", "", string(b.Version), func(s string) { o.ResourceVersion = xds.Version(s) })
	f.choose("transport", string(preset.Transport), string(b.Transport), func(s string) { o.Transport = xds.Transport(s) })
	f.choose("service", string(preset.Service), string(b.Service), func(s string) { o.Service = xds.Service(s) })

	isKnownClient := f.as != "" || b.Service != "" // a client speaks only one version
	open := source.OpenChoices{
		TransportVersion: !f.FlagSet.Changed("transport-version") && !isKnownClient,
		ResourceVersion:  !f.FlagSet.Changed("resource-version"),
		Transport:        !f.FlagSet.Changed("transport") && preset.Transport == "" && b.Transport == "",
		Service:          o.Service == xds.ServiceAuto,
	}
	suggestsREST := server.lacksAdminPages || server.query != "" // gRPC cannot send a query
	if suggestsREST && open.Transport {
		o.Transport = xds.REST
		open.Transport = false
	}

	prefix, version, isREST := source.ParseRESTURL(server.Address)
	o.Dial.Path = prefix + server.query
	if isREST {
		return source.OpenChoices{}, f.applyRESTURL(o, version)
	}
	return open, nil
}

// choose takes a value from the preset or the bootstrap when the user gave the flag none.
func (f *Flags) choose(flag, preset, bootstrap string, set func(string)) {
	switch {
	case f.FlagSet.Changed(flag):
	case preset != "":
		set(preset)
	case bootstrap != "":
		set(bootstrap)
	}
}

// applyRESTURL sets the transport, and the version that the URL of a REST server has.
func (f *Flags) applyRESTURL(o *xds.Options, version xds.Version) error {
	hasVersion := strings.HasPrefix(string(o.TransportVersion)+"-", string(version)+"-") // v3alpha-late has the path of v3alpha
	switch {
	case o.Transport != xds.REST && flagset.IsOnCommandLine(f.FlagSet.Lookup("transport")):
		return exit.Usagef("--transport %s cannot be combined with the URL of a REST server", o.Transport)
	case !hasVersion && flagset.IsOnCommandLine(f.FlagSet.Lookup("transport-version")):
		return exit.Usagef("--transport-version %s cannot be combined with a URL for %s", o.TransportVersion, version)
	case !hasVersion:
		o.TransportVersion = version
		f.choose("resource-version", "", string(version), func(s string) { o.ResourceVersion = xds.Version(s) })
	}

	o.Transport = xds.REST
	return nil
}

// RESTFallback returns a URL as a management server, if reading it as an Envoy has shown that it is none. ref may be nil.
func (c Connector) RESTFallback(ref *source.Ref, client *source.Client) (ProbedRef, bool) {
	if ref == nil || !ref.MayBeRESTServer(client) {
		return ProbedRef{}, false
	}
	if c.BesideControlPlane && c.mayHaveCredentials() { // they are meant for that one
		return ProbedRef{}, false
	}

	rest := ProbedRef{Ref: *ref, discovery: discovery{lacksAdminPages: true}}
	rest.Scheme = source.XDS
	rest.Address = source.WithoutQuery(ref.Address)
	return rest, true
}

// mayHaveCredentials reports whether a flag sets up TLS, or can add a secret to a request.
func (f *Flags) mayHaveCredentials() bool {
	hasHeaders := len(f.headers) > 0 || f.tokenFile != ""
	hasMetadata := len(f.nodeMetadata) > 0 || f.bootstrap != ""
	return hasHeaders || hasMetadata || f.hasTLSFlags()
}

// foundNote says how a server has answered, as arguments that the user can repeat. It returns "" if that is what conn asks for
// first, unless isVerbose is set and anything was left to find.
func (f *Flags) foundNote(conn *connection, s *source.Server, p source.Protocol, isVerbose bool) string {
	isNews := p.Transport != conn.Transport || p.TransportVersion != conn.TransportVersion || conn.server.lacksAdminPages
	hasSearched := conn.open.Transport || conn.server.found != nil || conn.hasFallenBack
	if isShown := isNews || isVerbose && hasSearched; !isShown {
		return ""
	}

	words := append(f.sameServer(conn, s.Named.Given(s.Names)), "--transport", string(p.Transport))
	if p.TransportVersion != xds.V3 || p.ResourceVersion != xds.V3 {
		words = append(words, "--transport-version", string(p.TransportVersion), "--resource-version", string(p.ResourceVersion))
	}
	if s.Focus != "" {
		words = append(words, "--name", s.Focus)
	}
	return "found a control plane; this is the same as " + cmdline.Join(append(words, f.clientFlags()...))
}

// sameServer returns the arguments that reach some assignments of a server, or all, without a search for TLS.
func (f *Flags) sameServer(conn *connection, names []string) []string {
	server := conn.serverWords()
	words := slices.Concat(server, names)
	if ref, _ := source.Parse(server[0] + "/" + strings.Join(names, ",")); len(names) > 0 && slices.Equal(ref.Names, names) {
		words = []string{ref.Arg}
	}

	words = append(words, f.AccessFlags()...)
	if conn.Dial.Plaintext {
		words = append(words, "--plaintext")
	}
	return words
}

// serverWords returns the source that names a server, or --server if none does.
func (c *connection) serverWords() []string {
	if source.IsControlPlane(c.server.Address) || c.server.query != "" {
		return []string{source.WithoutQuery(c.server.Address) + source.ElideQuery(c.server.query)}
	}
	if ref, _ := source.Parse(string(source.XDS) + c.Dial.Target); ref.Address == c.Dial.Target {
		return []string{ref.Arg}
	}
	return []string{"--server", c.Dial.Target}
}

// ServerFlags returns the typed flags that ask the same control plane as the same client.
func (f *Flags) ServerFlags() []string {
	protocol := flagset.TypedFlags(f.FlagSet, "server", "plaintext", "transport", "transport-version", "resource-version")
	return slices.Concat(f.AccessFlags(), protocol, f.clientFlags())
}

func (f *Flags) clientFlags() []string {
	return flagset.TypedFlags(f.FlagSet, "service", "as", "bootstrap", "node-id", "node-cluster", "node-locality", "node-metadata")
}
