package connect

import (
	"cmp"
	"fmt"
	"net"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// payload says where the headers and tokens of a request come from.
type payload struct {
	fromFlags     bool
	fromBootstrap bool
	bootstrap     bootstrapSecurity // what that bootstrap says about the address
}

// mayExpose is the one place that decides whether a request may go unencrypted with its headers and tokens.
func (s security) mayExpose(target string, p payload) bool {
	switch {
	case !p.fromFlags && (!p.fromBootstrap || p.bootstrap == plaintextHere):
		return true
	case s.encryption != noTLS: // a fallback, which nobody has asked for
		return false
	}
	return s.isTyped || isReachedLocally(target)
}

// isReachedLocally reports whether a target is on this machine, or is a port that is forwarded to it, as k8s:// does.
func isReachedLocally(target string) bool {
	return source.IsLocal(target) || isDirectWildcard(target) || source.IsKubernetes(target)
}

// isDirectWildcard reports whether a target is 0.0.0.0 or [::], which lead to this machine. Unlike loopback, they do not bypass
// a web proxy.
func isDirectWildcard(target string) bool {
	host, _, _ := net.SplitHostPort(target)
	return net.ParseIP(host).IsUnspecified() && connfail.WebProxy("http", target) == nil && connfail.WebProxy("https", target) == nil
}

// checkExposure returns an error if a connection has no TLS and needs it.
func (f *Flags) checkExposure(s security, d xds.Dial, p payload) error {
	switch {
	case !d.Plaintext, s.mayExpose(d.Target, p):
		return nil
	case s.encryption != noTLS:
		return hint.Errorf("%s: the server does not speak TLS, and %s; to connect without TLS, add --plaintext", d.Target, keepsCredentials)
	}

	err := fmt.Errorf("%s: the connection has no TLS, and %s", d.Target, keepsCredentials)
	useTLS := "to use TLS, " + cmp.Or(s.remedy, "add --plaintext=false")
	return outcome.ArgumentError{Err: hint.With(err, append(f.unsetHints(), "to send it unencrypted, add --plaintext", useTLS)...)}
}

// unsetHints name the variables and settings that supply a credential, which the user may have meant for another server.
func (f *Flags) unsetHints() (hints []string) {
	for _, name := range f.credentialFlags() {
		switch flag := f.FlagSet.Lookup(name); {
		case flagset.IsOnCommandLine(flag):
		case flagset.IsExplicit(flag):
			hints = append(hints, fmt.Sprintf("if the credential in %s is not meant for this address, unset that variable", flagset.EnvName(name)))
		default:
			hints = append(hints, fmt.Sprintf("if the credential under %q in the user's settings file is not meant for this address, remove it there", name))
		}
	}
	return hints
}

// credentialFlags returns the names of the flags that supply a header, a token or a credential in the node.
func (f *Flags) credentialFlags() (names []string) {
	if f.tokenFile != "" {
		names = append(names, "bearer-token-file")
	}
	if hasHeaders(xds.Dial{Headers: f.headers}) {
		names = append(names, "header")
	}

	given := &corev3.Node{}
	f.addMetadata(given)
	if redact.HasCredential(given) {
		names = append(names, "node-metadata")
	}
	return names
}

// payload describes the requests to a management server.
func (f *Flags) payload(b *xds.Bootstrap, says bootstrapSecurity) payload {
	return payload{
		fromFlags:     len(f.credentialFlags()) > 0,
		fromBootstrap: hasHeaders(xds.Dial{Headers: b.Headers}) || b.TokenFile != "" && !b.GRPC || redact.HasCredential(b.Node), // see dial
		bootstrap:     says,
	}
}

// hasHeaders does not count Host, which only names the server.
func hasHeaders(d xds.Dial) bool {
	return d.TokenFile != "" || slices.ContainsFunc(d.Headers, func(h xds.Header) bool { return h.Name != "host" })
}
