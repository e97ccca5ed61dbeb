package source

import (
	"fmt"
	"net/netip"

	"github.com/edsctl/edsctl/pkg/internal/engine/connfail"
	"github.com/edsctl/edsctl/pkg/xds"
)

// OverrideHint says how to replace the address of a bootstrap's server.
const OverrideHint = "this address is from the bootstrap; to connect to another, use the source xds://HOST:PORT"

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

// overrideHints is for a bootstrap's server that cannot be reached. Its address often works only where the proxy runs.
func (s *Server) overrideHints() []string {
	if !s.IsFromBootstrap {
		return nil
	}
	if hints := s.addressAsNameHints(s.Names...); len(hints) > 0 {
		return hints
	}
	return []string{OverrideHint}
}

// addressAsNameHints is for a name that may have been meant to replace the address of the bootstrap's server.
func (s *Server) addressAsNameHints(names ...string) []string {
	for _, name := range names {
		ref, isAddress := ParseBare(name)
		_, notIP := netip.ParseAddrPort(ref.Address)
		isTarget := s.IsGRPCNode && notIP != nil && !IsLocal(ref.Address)
		if s.IsFromBootstrap && isAddress && !isTarget {
			return []string{fmt.Sprintf("%q was taken for a name; to connect there instead, write %s%s", name, XDS, name)}
		}
	}
	return nil
}
