package connect

import (
	"cmp"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/xds"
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
	return s.isTyped || source.IsLocal(target) || source.IsKubernetes(target) // k8s:// goes through the API server
}

// checkExposure returns an error if a connection has no TLS and needs it.
func (s security) checkExposure(d xds.Dial, p payload) error {
	switch {
	case !d.Plaintext, s.mayExpose(d.Target, p):
		return nil
	case s.encryption != noTLS:
		return fmt.Errorf("%s: the server does not speak TLS, and %s; to connect without TLS, add --plaintext", d.Target, keepsCredentials)
	}

	err := fmt.Errorf("%s: the connection has no TLS, and %s", d.Target, keepsCredentials)
	useTLS := "to use TLS, " + cmp.Or(s.remedy, "add --plaintext=false")
	return source.ArgumentError{Err: hint.With(err, "to send it unencrypted, add --plaintext", useTLS)}
}

// payload describes the requests to a management server.
func (f *Flags) payload(b *xds.Bootstrap, says bootstrapSecurity) payload {
	given := &corev3.Node{}
	f.addMetadata(given)
	return payload{
		fromFlags:     hasHeaders(xds.Dial{Headers: f.headers, TokenFile: f.tokenFile}) || redact.HasCredential(given),
		fromBootstrap: hasHeaders(xds.Dial{Headers: b.Headers}) || b.TokenFile != "" && !b.GRPC || redact.HasCredential(b.Node), // see dial
		bootstrap:     says,
	}
}

// hasHeaders does not count Host, which only names the server.
func hasHeaders(d xds.Dial) bool {
	return d.TokenFile != "" || slices.ContainsFunc(d.Headers, func(h xds.Header) bool { return h.Name != "host" })
}
