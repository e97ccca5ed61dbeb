package cli

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/xds"
)

// chooseProtocol applies the preset, the bootstrap and a REST URL to the protocol in o, and records what they leave open.
func (f *xdsFlags) chooseProtocol(o *xds.Options, preset xds.Preset, b *xds.Bootstrap) error {
	f.choose("transport-version", "", string(b.Version), func(s string) { o.TransportVersion = xds.Version(s) })
	f.choose("resource-version", "", string(b.Version), func(s string) { o.ResourceVersion = xds.Version(s) })
	f.choose("transport", string(preset.Transport), string(b.Transport), func(s string) { o.Transport = xds.Transport(s) })
	f.choose("service", string(preset.Service), string(b.Service), func(s string) { o.Service = xds.Service(s) })

	isKnownClient := f.as != "" || b.Service != "" // a client speaks only one version
	f.open = source.OpenChoices{
		TransportVersion: !f.flags.Changed("transport-version") && !isKnownClient,
		ResourceVersion:  !f.flags.Changed("resource-version"),
		Transport:        !f.flags.Changed("transport") && preset.Transport == "" && b.Transport == "",
		Service:          o.Service == xds.ServiceAuto,
	}
	if f.lacksAdminPages && f.open.Transport {
		o.Transport = xds.REST
		f.open.Transport = false
	}
	return f.applyRESTURL(o)
}

// applyRESTURL takes the transport, the version and the path from the server's URL, if it has them.
func (f *xdsFlags) applyRESTURL(o *xds.Options) error {
	prefix, version, isREST := source.ParseRESTURL(f.server)
	hasVersion := strings.HasPrefix(string(o.TransportVersion)+"-", string(version)+"-") // v3alpha-late has the path of v3alpha
	switch {
	case !isREST:
		return nil
	case o.Transport != xds.REST && isOnCommandLine(f.flags.Lookup("transport")):
		return usagef("--transport %s cannot be combined with the URL of a REST server", o.Transport)
	case !hasVersion && isOnCommandLine(f.flags.Lookup("transport-version")):
		return usagef("--transport-version %s cannot be combined with a URL for %s", o.TransportVersion, version)
	case !hasVersion:
		o.TransportVersion = version
		f.choose("resource-version", "", string(version), func(s string) { o.ResourceVersion = xds.Version(s) })
	}

	o.Transport = xds.REST
	o.Dial.Path = prefix
	f.open = source.OpenChoices{}
	return nil
}

// fallBackToREST makes a URL the server of the flags if reading it as an Envoy has shown that it is none, and reports whether it
// has done so. ref may be nil.
func (f *xdsFlags) fallBackToREST(ref *source.Ref, c *source.Client) bool {
	if ref == nil || !ref.MayBeRESTServer(c) {
		return false
	}
	if f.besideControlPlane && f.mayHaveCredentials() { // they are meant for that one
		return false
	}

	ref.Scheme = source.XDS
	ref.Address = source.WithoutQuery(ref.Address)
	f.server = ref.Address
	f.lacksAdminPages = true
	return true
}

// mayHaveCredentials reports whether a flag sets up TLS, or can add a secret to a request.
func (f *xdsFlags) mayHaveCredentials() bool {
	hasHeaders := len(f.headers) > 0 || f.tokenFile != ""
	hasMetadata := len(f.nodeMetadata) > 0 || f.bootstrap != ""
	return hasHeaders || hasMetadata || f.hasTLSFlags()
}

// foundNote says how a server has answered, as arguments that the user can repeat. It returns "" if that is what o asks for
// first, unless isVerbose is set and anything was left to find.
func (f *xdsFlags) foundNote(o xds.Options, s *source.Server, p source.Protocol, isVerbose bool) string {
	isNews := p.Transport != o.Transport || p.TransportVersion != o.TransportVersion || f.lacksAdminPages
	hasSearched := f.open.Transport || f.found != nil || f.hasFallenBack
	if isShown := isNews || isVerbose && hasSearched; !isShown {
		return ""
	}

	words := append(f.sameServer(o.Dial, s.Names), "--transport", string(p.Transport))
	if p.TransportVersion != xds.V3 || p.ResourceVersion != xds.V3 {
		words = append(words, "--transport-version", string(p.TransportVersion), "--resource-version", string(p.ResourceVersion))
	}
	if s.Focus != "" {
		words = append(words, "--name", s.Focus)
	}
	client := typedFlags(f.flags, "service", "as", "bootstrap", "node-id", "node-cluster", "node-locality", "node-metadata")
	return "found a control plane; this is the same as " + shellWords(append(words, client...))
}

// sameServer returns the arguments that reach some assignments of a server, or all, without a search for TLS.
func (f *xdsFlags) sameServer(d xds.Dial, names []string) []string {
	server := f.serverWords(d)
	words := slices.Concat(server, names)
	if ref, _ := source.Parse(server[0] + "/" + strings.Join(names, ",")); len(names) > 0 && slices.Equal(ref.Names, names) {
		words = []string{ref.Arg}
	}

	words = append(words, f.accessFlags()...)
	if d.Plaintext {
		words = append(words, "--plaintext")
	}
	return words
}

// serverWords returns the source that names a server, or --server if none does.
func (f *xdsFlags) serverWords(d xds.Dial) []string {
	if source.IsControlPlane(f.server) {
		return []string{source.WithoutQuery(f.server)}
	}
	if ref, _ := source.Parse(string(source.XDS) + d.Target); ref.Address == d.Target {
		return []string{ref.Arg}
	}
	return []string{"--server", d.Target}
}
