package route

import (
	"fmt"
	"strings"
	"testing"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	extensions = `"@type": type.googleapis.com/envoy.extensions.`
	secure     = `transport_socket: {name: tls, typed_config: {` + extensions + `transport_sockets.tls.v3.DownstreamTlsContext}}`
)

func codes(s *simulate.Split) string {
	var all []string
	for _, n := range s.Notes {
		all = append(all, n.Code)
	}
	return strings.Join(all, " ")
}

// chainTo is an HTTP filter chain that is named after its cluster.
func chainTo(name, match, fields string) string {
	return fmt.Sprintf(`{name: %s, filter_chain_match: {%s}, %s, %s}`, name, match, httpFilters(anyHost(`{match: {prefix: /}, route: {cluster: `+name+`}}`)), fields)
}

func listenerAt(name string, port int, fields string, chains ...string) string {
	return fmt.Sprintf(`{name: %s, address: {socket_address: {address: 0.0.0.0, port_value: %d}}, filter_chains: [%s], %s}`, name, port, strings.Join(chains, ", "), fields)
}

// enterAt returns the shares and the codes of the notes for a request to some listeners, or the error.
func enterAt(t *testing.T, request, name string, texts ...string) string {
	t.Helper()
	var listeners []eds.Listener
	for _, text := range texts {
		listeners = append(listeners, eds.Listener{Message: decode(t, text, &listenerv3.Listener{})})
	}
	flow, err := NewTable(deployment.Chains(listeners, nil, nil)).Find(parse(t, request), name)
	if flow == nil {
		return fmt.Sprint(err)
	}
	s := flow.Split(diag.Envoy, nil, &simulate.Options{})
	return strings.TrimSpace(summary(s) + " " + codes(s))
}

func TestFilterChain(t *testing.T) {
	t.Parallel()
	const (
		inspector = `listener_filters: [{name: envoy.filters.listener.tls_inspector}]`
		sniffer   = `listener_filters: [{name: envoy.filters.listener.http_inspector}]`
		restored  = `listener_filters: [{name: envoy.filters.listener.original_dst}]`
		closed    = "unavailable=100 connection-closed"
	)
	disabled := func(predicate string) string {
		return `listener_filters: [{name: envoy.filters.listener.tls_inspector, filter_disabled: ` + predicate + `}]`
	}
	ports := func(start, end int) string {
		return fmt.Sprintf(`{destination_port_range: {start: %d, end: %d}}`, start, end)
	}
	plain, anyTLS := chainTo("plain", "", ""), chainTo("tls", "", secure)
	exact, wild := chainTo("exact", "server_names: [A.x.org]", secure), chainTo("wild", `server_names: ["*.org", "*.x.org"]`, secure)
	byPort, http1 := chainTo("port", "destination_port: 81", ""), chainTo("http1", "application_protocols: [http/1.1]", "")
	passthrough := `{name: tcp, filters: [{name: t, typed_config: {` + extensions + `filters.network.tcp_proxy.v3.TcpProxy, cluster: tcp}}]}`
	for _, c := range []struct {
		fields              string
		chains              []string
		request, name, want string
	}{
		{inspector, []string{plain, wild, exact}, "https://a.x.org.", "", "exact=100"},
		{inspector, []string{plain, wild, exact}, "https://b.a.x.org", "", "wild=100"},
		{inspector, []string{plain, wild, exact}, "http://a.x.org", "", "plain=100"},
		{inspector, []string{plain, wild, exact}, "a.x.org", "", "exact=100 scheme"},
		{inspector, []string{plain, wild, exact}, "other", "", "plain=100"},
		{inspector, []string{plain, wild, exact}, "https://other", "", closed},
		{inspector, []string{plain, wild, exact}, "a.x.org", "in/wild", "wild=100 filter_chain_match"},
		{inspector, []string{plain, wild, exact}, "a.x.org", "in/exact", "exact=100"},
		{inspector, []string{exact}, "a.x.org", "", "exact=100"},
		{inspector, []string{exact}, "other", "", closed},
		{inspector, []string{chainTo("ip", "server_names: [10.0.0.1]", secure), anyTLS}, "https://10.0.0.1", "", "tls=100"},
		{"", []string{anyTLS, exact}, "https://a.x.org", "", "tls=100"},
		{"", []string{anyTLS}, "http://h", "", closed},
		{"", []string{passthrough}, "https://h", "", "tcp=100"},
		{disabled(ports(80, 81)), []string{anyTLS, exact}, "https://a.x.org", "", "tls=100"},
		{disabled(ports(79, 80)), []string{anyTLS, exact}, "https://a.x.org", "", "exact=100"},
		{disabled(`{not_match: {any_match: true}}`), []string{anyTLS, exact}, "https://a.x.org", "", "exact=100"},
		{disabled(`{or_match: {rules: [` + ports(1, 2) + `, {any_match: true}]}}`), []string{anyTLS, exact}, "https://a.x.org", "", "tls=100"},
		{disabled(`{and_match: {rules: [` + ports(1, 2) + `, {any_match: true}]}}`), []string{anyTLS, exact}, "https://a.x.org", "", "exact=100"},
		{inspector, []string{passthrough, chainTo("tls", "transport_protocol: tls", secure)}, "h", "", "tls=100 scheme"},
		// The server name selects a chain that the transport protocol then excludes.
		{inspector + ", default_filter_chain: " + passthrough, []string{anyTLS, chainTo("raw", "server_names: [h], transport_protocol: raw_buffer", "")}, "https://h", "", "tcp=100"},
		{"", []string{plain, byPort}, "h:81", "", "plain=100"},
		{restored, []string{plain, byPort}, "h:81", "", "port=100"},
		{restored, []string{plain, byPort}, "h", "81", "port=100"},
		{restored, []string{anyTLS, chainTo("port", "destination_port: 443", secure)}, "h", "", "port=100"},
		{"additional_addresses: [{address: {socket_address: {port_value: 81}}}]", []string{plain, byPort}, "h:81", "", "port=100"},
		{sniffer, []string{passthrough, http1}, "h", "", "http1=100"},
		{sniffer, []string{passthrough, http1}, "h content-type=application/grpc", "", "tcp=100"},
		{"", []string{passthrough, http1}, "h", "", "tcp=100"},
		{"", []string{chainTo("near", "source_type: EXTERNAL", "")}, "h", "", "near=100 filter_chain_match"},
		{"", []string{plain, chainTo("near", "source_ports: [1]", "")}, "h", "", "several listeners could receive the request: in/plain, in/near"},
		{"filter_chain_matcher: {}", []string{plain, anyTLS}, "h", "", "untraced=100 filter_chain_matcher"},
		{"filter_chain_matcher: {}", []string{plain, anyTLS}, "h", "in/tls", "tls=100 unmodelled"},
	} {
		if got := enterAt(t, c.request, c.name, listenerAt("in", 80, c.fields, c.chains...)); got != c.want {
			t.Errorf("%s on %q with %s and %.60q: got %s, want %s", c.request, c.name, c.fields, c.chains, got, c.want)
		}
	}
}

func TestListener(t *testing.T) {
	t.Parallel()
	only := func(name, domain string) string {
		return strings.Replace(chainTo(name, "", ""), `"*"`, `"`+domain+`"`, 1)
	}
	listeners := []string{
		listenerAt("one", 80, "", only("a", "a*")), listenerAt("two", 81, "", only("b", "ab*")), listenerAt("tls", 8443, "", chainTo("c", "", secure)),
	}
	for _, c := range []struct{ request, name, want string }{
		{"http://abx", "", "a=100"}, {"abx:81", "", "b=100"}, {"abx", "81", "b=100"}, {"abx", "0.0.0.0:80", "a=100"},
		{"https://abx", "", "c=100"}, {"x", "", "c=100"}, {"abx", "other", "<nil>"},
		{"abx", "", "several listeners could receive the request: one, two, tls"},
	} {
		if got := enterAt(t, c.request, c.name, listeners...); got != c.want {
			t.Errorf("%s on %q: got %s, want %s", c.request, c.name, got, c.want)
		}
	}
}
