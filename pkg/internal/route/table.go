// Package route follows requests from a listener to the clusters that receive them, as Envoy and grpc-go do. The outcome
// is a simulate.Split. Where the choice depends on something that is not modelled, the split says so and leaves the
// affected share untraced.
package route

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/eds"
)

// Part is a listener or a route configuration, with the file that it is in.
type Part struct {
	File    string
	Message proto.Message
}

// Table holds the routing of one proxy.
type Table struct{ chains []*chain }

// chain is a filter chain, an API listener, or a route configuration that no listener refers to.
type chain struct {
	parts    []Part // the last one holds the routes
	name     string // LISTENER, or LISTENER/CHAIN if the listener has several
	listener *listenerv3.Listener
	filters  *listenerv3.FilterChain

	http   *hcmv3.HttpConnectionManager
	config *routev3.RouteConfiguration // nil for TCP, and if the routes are not in the input
	tcp    *tcpv3.TcpProxy
}

// NewTable links listeners with their route configurations. find returns the one with a name, or nil.
func NewTable(listeners []eds.Listener, configs []eds.RouteConfig, find func(name string) *eds.RouteConfig) *Table {
	t := &Table{}
	for _, l := range listeners {
		t.addListener(l)
	}
	used := map[string]bool{}
	for _, c := range t.chains {
		if rds := c.http.GetRds(); rds != nil {
			if found := find(rds.GetRouteConfigName()); found != nil {
				c.config, c.parts = found.Message, append(c.parts, Part{found.File, found.Message})
			}
		}
		if c.config != nil {
			used[c.config.GetName()] = true // a config dump also repeats inline routes
		}
	}
	for _, c := range configs {
		if name := c.Message.GetName(); !used[name] {
			t.chains = append(t.chains, &chain{parts: []Part{{c.File, c.Message}}, name: name, config: c.Message})
		}
	}
	return t
}

func (t *Table) addListener(l eds.Listener) {
	name, parts := listenerName(l.Message), []Part{{l.File, l.Message}}
	if api := l.Message.GetApiListener(); api != nil {
		c := &chain{parts: parts, name: name, listener: l.Message}
		c.readProxy(api.GetApiListener())
		t.chains = append(t.chains, c)
		return
	}
	all := l.Message.GetFilterChains()
	if fallback := l.Message.GetDefaultFilterChain(); fallback != nil {
		all = append(slices.Clone(all), fallback)
	}
	uses := map[string]int{}
	for _, filters := range all {
		uses[filters.GetName()]++
	}
	for i, filters := range all {
		c := &chain{parts: parts, name: name, listener: l.Message, filters: filters}
		switch {
		case len(all) == 1:
		case filters.GetName() != "" && uses[filters.GetName()] == 1:
			c.name += "/" + filters.GetName()
		default:
			c.name += "/" + strconv.Itoa(i)
		}
		for _, f := range filters.GetFilters() {
			c.readProxy(f.GetTypedConfig())
		}
		t.chains = append(t.chains, c)
	}
	if len(all) == 0 { // UDP
		t.chains = append(t.chains, &chain{parts: parts, name: name, listener: l.Message})
	}
}

// readProxy keeps a filter's configuration if it is an HTTP connection manager or a TCP proxy.
func (c *chain) readProxy(config *anypb.Any) {
	if http := new(hcmv3.HttpConnectionManager); config.UnmarshalTo(http) == nil {
		c.http, c.config = http, http.GetRouteConfig()
	}
	if tcp := new(tcpv3.TcpProxy); config.UnmarshalTo(tcp) == nil {
		c.tcp = tcp
	}
}

func (c *chain) isHTTP() bool { return c.http != nil || c.config != nil }

func (c *chain) isTLS() bool {
	socket := c.filters.GetTransportSocket().GetTypedConfig().GetTypeUrl()
	return strings.HasSuffix(socket, ".DownstreamTlsContext") || strings.HasSuffix(socket, ".QuicDownstreamTransport")
}

// port is the port that clients connect to, or "" if there is none.
func (c *chain) port() string {
	port := cmp.Or(c.filters.GetFilterChainMatch().GetDestinationPort().GetValue(), c.listener.GetAddress().GetSocketAddress().GetPortValue())
	if port == 0 {
		return ""
	}
	return fmt.Sprint(port)
}

// calledBy reports whether a value of --listener refers to the chain. The empty value refers to all.
func (c *chain) calledBy(name string) bool {
	return name == "" || name == c.name || name == c.listener.GetName() || name == listenerAddress(c.listener) || name == c.port()
}

func listenerName(l *listenerv3.Listener) string { return cmp.Or(l.GetName(), listenerAddress(l)) }

func listenerAddress(l *listenerv3.Listener) string {
	if socket := l.GetAddress().GetSocketAddress(); socket != nil {
		return net.JoinHostPort(socket.GetAddress(), fmt.Sprint(socket.GetPortValue()))
	}
	return l.GetAddress().GetPipe().GetPath()
}

// Listeners returns the names that select each filter chain.
func (t *Table) Listeners() []string { return chainNames(t.chains) }

func chainNames(chains []*chain) []string {
	names := make([]string, len(chains))
	for i, c := range chains {
		names[i] = c.name
	}
	return names
}
