package route

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
)

// connection is what a listener knows about a connection when it chooses a filter chain.
type connection struct {
	tls        bool
	port       uint32
	serverName string
	transport  string
	protocol   string // that the HTTP inspector detected
	inspected  bool   // Envoy has read the TLS ClientHello
}

// connect returns the connection on which a request reaches a listener. port is the one that the client dials, if known.
func connect(l *listenerv3.Listener, r Request, port string, tls bool) connection {
	conn := connection{tls: tls, transport: "raw_buffer", port: 80}
	if n, err := strconv.ParseUint(port, 10, 16); err == nil {
		conn.port = uint32(n)
	} else if tls {
		conn.port = 443
	}

	// Unless the listener restores the original destination, the dialled port has been translated to its own.
	restored := l.GetUseOriginalDst().GetValue() || l.GetTransparent().GetValue() || conn.passes(l, "original_dst") || conn.passes(l, "proxy_protocol")
	if own := listenerPorts(l); !restored && own[0] != 0 && !slices.Contains(own, conn.port) {
		conn.port = own[0]
	}

	switch {
	case tls && isUDP(l):
		conn.inspected, conn.transport = true, "quic"
	case tls && conn.passes(l, "tls_inspector"):
		conn.inspected, conn.transport = true, "tls"
	case !tls && conn.passes(l, "http_inspector"):
		conn.protocol = "http/1.1"
		if slices.ContainsFunc(r.Headers, func(h Header) bool { return h[0] == "content-type" && isGRPC(h[1]) }) {
			conn.protocol = "h2c"
		}
	}

	host, _ := splitPort(strings.ToLower(r.Host))
	if _, err := netip.ParseAddr(strings.Trim(host, "[]")); conn.inspected && err != nil { // an address is not sent as a server name
		conn.serverName = strings.TrimSuffix(host, ".")
	}
	return conn
}

func isUDP(l *listenerv3.Listener) bool {
	return l.GetAddress().GetSocketAddress().GetProtocol() == corev3.SocketAddress_UDP
}

// listenerPorts returns the port of each address. It is 0 for an address without one.
func listenerPorts(l *listenerv3.Listener) []uint32 {
	var ports []uint32
	for _, a := range envoyapi.Addresses(l) {
		ports = append(ports, a.GetSocketAddress().GetPortValue())
	}
	return ports
}

// passes reports whether the connection goes through a listener filter of a kind.
func (conn connection) passes(l *listenerv3.Listener, kind string) bool {
	return slices.ContainsFunc(l.GetListenerFilters(), func(f *listenerv3.ListenerFilter) bool {
		return fieldclass.FilterKind(f.GetName(), f.GetTypedConfig()) == "extensions.filters.listener."+kind && !conn.meets(f.GetFilterDisabled())
	})
}

func (conn connection) meets(p *listenerv3.ListenerFilterChainMatchPredicate) bool {
	switch {
	case p.GetNotMatch() != nil:
		return !conn.meets(p.GetNotMatch())
	case p.GetAndMatch() != nil:
		return !slices.ContainsFunc(p.GetAndMatch().GetRules(), func(rule *listenerv3.ListenerFilterChainMatchPredicate) bool { return !conn.meets(rule) })
	}

	ports, port := p.GetDestinationPortRange(), int32(conn.port)
	isInRange := ports.GetStart() <= port && port < ports.GetEnd()
	return p.GetAnyMatch() || isInRange || slices.ContainsFunc(p.GetOrMatch().GetRules(), conn.meets)
}

// criterion is a field of filter_chain_match.
type criterion struct {
	field string
	// rank is 0 if the field is not set, -1 if it excludes the connection, and otherwise higher the more specific it is.
	// It is nil if the request does not say whether the field matches.
	rank func(*listenerv3.FilterChainMatch) int
}

// criteria lists the fields in the order in which Envoy narrows the chains.
func (conn connection) criteria() []criterion {
	protocols := func(m *listenerv3.FilterChainMatch) int {
		return rank(len(m.GetApplicationProtocols()) > 0, slices.Contains(m.GetApplicationProtocols(), conn.protocol))
	}
	if conn.inspected {
		protocols = nil // the client chooses what to offer
	}
	return []criterion{
		{"destination_port", func(m *listenerv3.FilterChainMatch) int {
			return rank(m.GetDestinationPort() != nil, m.GetDestinationPort().GetValue() == conn.port)
		}},
		{"prefix_ranges", nil},
		{"server_names", conn.serverNameRank},
		{"transport_protocol", func(m *listenerv3.FilterChainMatch) int {
			return rank(m.GetTransportProtocol() != "", m.GetTransportProtocol() == conn.transport)
		}},
		{"application_protocols", protocols},
		{"direct_source_prefix_ranges", nil}, {"source_type", nil}, {"source_prefix_ranges", nil}, {"source_ports", nil},
	}
}

func rank(set, matches bool) int {
	switch {
	case !set:
		return 0
	case matches:
		return 1
	}
	return -1
}

func (conn connection) serverNameRank(m *listenerv3.FilterChainMatch) int {
	best := rank(len(m.GetServerNames()) > 0, false)
	if conn.serverName == "" {
		return best
	}

	for _, name := range m.GetServerNames() {
		suffix, wildcard := strings.CutPrefix(strings.ToLower(name), "*")
		matchesWildcard := wildcard && strings.HasSuffix(conn.serverName, suffix)
		if suffix == conn.serverName || matchesWildcard {
			best = max(best, len(suffix))
		}
	}
	return best
}

// choose returns the chains of a listener that may get the connection, with nil for the case that none does, and the
// fields that would decide between them.
func (conn connection) choose(chains []*chain) (possible []*chain, open []string) {
	var fallback *chain
	if last := chains[len(chains)-1]; last.Filters == last.Listener.GetDefaultFilterChain() {
		fallback, chains = last, chains[:len(chains)-1]
	}

	// Envoy keeps the most specific matches of each field and never goes back, even if a later field then excludes them all.
	var narrow func([]*chain, []criterion)
	narrow = func(chains []*chain, criteria []criterion) {
		if len(chains) == 0 || len(criteria) == 0 {
			if c := cmp.Or(append(slices.Clip(chains), fallback)...); !slices.Contains(possible, c) {
				possible = append(possible, c)
			}
			return
		}

		next := criteria[0]
		if next.rank != nil {
			narrow(mostSpecific(chains, next), criteria[1:])
			return
		}

		groups := map[string][]*chain{"": nil}
		for _, c := range chains {
			value := fieldText(c.Filters.GetFilterChainMatch(), next.field)
			groups[value] = append(groups[value], c)
		}
		if len(groups) > 1 && !slices.Contains(open, next.field) {
			open = append(open, next.field)
		}
		for _, value := range slices.Sorted(maps.Keys(groups)) {
			narrow(groups[value], criteria[1:])
		}
	}

	narrow(chains, conn.criteria())
	return possible, open
}

func mostSpecific(chains []*chain, by criterion) []*chain {
	best := 0
	for _, c := range chains {
		best = max(best, by.rank(c.Filters.GetFilterChainMatch()))
	}
	return keep(chains, func(c *chain) bool { return by.rank(c.Filters.GetFilterChainMatch()) == best })
}

// refusal returns why a chain cannot serve the connection, or "". c is nil if no chain matches.
func (conn connection) refusal(c *chain) string {
	switch {
	case c == nil && conn.tls && !conn.inspected:
		return "no filter chain matches, and without a TLS inspector Envoy does not know the server name"
	case c == nil:
		return "no filter chain matches"
	case !conn.tls && c.isTLS():
		return "the filter chain expects TLS"
	case conn.tls && c.isHTTP() && c.isPlain():
		return "the filter chain does not terminate TLS (write http:// if TLS ends before Envoy)"
	}
	return ""
}
