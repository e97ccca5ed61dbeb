package source

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// forwardHints is for a local port that closes at once, as ssh and kubectl make it do if nothing listens at the far end. The
// hints about TLS alone would lead in a circle.
func forwardHints(d xds.Dial, failure connfail.Failure) []string {
	if !isLoopback(d.Target) || !failure.IsClosedAtOnce() {
		return nil
	}
	return []string{"if the port is forwarded, check that something listens at the other end"}
}

// AdminHints is for an address at which nothing has spoken xDS. An admin interface accepts a stream too, and never answers it.
func (s *Server) AdminHints() []string {
	if !s.MayBeAdmin || s.HasAnswered() {
		return nil
	}
	return []string{"if this is Envoy's admin port, use " + adminSource(s.Dial)}
}

func adminSource(d xds.Dial) string {
	if d.Plaintext {
		return string(Admin) + d.Target
	}
	return "https://" + d.Target
}

// OverrideHints says how to replace the address or the client certificate of a bootstrap, if the connection has failed on that.
// They often work only where the proxy runs. names are those that the user has given.
func OverrideHints(o xds.Options, failed *xds.StreamError, names ...string) []string {
	failure := connfail.Failure{Text: failed.Text, HTTP: failed.HTTP, REST: o.Transport == xds.REST, Plaintext: o.Dial.Plaintext}
	if code, _, _ := failure.Explain(); code == connfail.NeedsCertificate {
		return []string{"to use another certificate, give it with --cert and --key"}
	}
	if !failure.IsUnreachable() && failed.Text != noHandshake {
		return nil
	}

	if i := slices.IndexFunc(names, isNumericOrLocal); i >= 0 {
		return []string{takenForName(names[i])}
	}
	return []string{"this address is from the bootstrap; to connect to another, use the source xds://HOST:PORT"}
}

// addressAsNameHints is for a missing name that may have been meant to replace the address of the bootstrap's server.
func (s *Server) addressAsNameHints(name string) []string {
	_, isAddress := ParseBare(name)
	isTarget := s.IsGRPCNode && !isNumericOrLocal(name)
	if !s.IsFromBootstrap || !slices.Contains(s.Names, name) || !isAddress || isTarget {
		return nil
	}
	return []string{takenForName(name)}
}

// isNumericOrLocal reports whether a name is an address that, unlike "shop:50051", is unlikely to name an assignment.
func isNumericOrLocal(name string) bool {
	ref, isAddress := ParseBare(name)
	_, err := netip.ParseAddrPort(ref.Address)
	return isAddress && (err == nil || IsLocal(ref.Address))
}

func takenForName(address string) string {
	return fmt.Sprintf("%q was taken for a name; if it is the server's address, write %s%s", address, XDS, address)
}
