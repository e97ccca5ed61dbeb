package route

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/deployment"
)

// Flow is traffic that can be split over clusters: one kind of request to a listener, everything that one route matches,
// or the connections of a TCP proxy.
type Flow struct {
	Name string

	chain   *chain
	request *Request // nil unless a request is followed
	host    *routev3.VirtualHost
	index   int   // of the route in host; -1 if host has a matcher tree
	rivals  []int // see WithRivals
}

// Parts returns the listener and the route configuration that define the flow.
func (f *Flow) Parts() []deployment.Part { return f.chain.Parts }

// File returns the file that holds the flow's routes.
func (f *Flow) File() string { return f.chain.Parts[len(f.chain.Parts)-1].File }

// Known reports whether the flow is a TCP proxy or has routes that are in the input.
func (f *Flow) Known() bool { return f.chain.TCP != nil || f.chain.Config != nil }

// Abbreviate joins the first names of a list and counts the rest.
func Abbreviate(names []string) string {
	const limit = 10
	if len(names) <= limit {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
}

// Find returns the flow of a request, or nil if no listener has the given name, address or port. An empty listener
// stands for the only one that can receive the request.
func (t *Table) Find(r Request, listener string) (*Flow, error) {
	host, port := splitPort(strings.ToLower(r.Host))
	chains := keep(t.chains, func(c *chain) bool { return c.calledBy(listener) })
	chains = prefer(chains, func(c *chain) bool { return port != "" && c.port() == port })
	chains = prefer(chains, func(c *chain) bool { return c.Listener.GetApiListener() != nil && c.Name == r.Host })
	best := map[string]int{}
	for _, c := range chains {
		name := c.ListenerName()
		best[name] = max(best[name], c.serverNameRank(host))
	}
	chains = prefer(chains, func(c *chain) bool { return c.serverNameRank(host) == best[c.ListenerName()] })
	chains = prefer(chains, func(c *chain) bool { return r.Scheme == "" || !c.isHTTP() || c.isTLS() == (r.Scheme == "https") })
	chains = prefer(chains, func(c *chain) bool {
		if c.Config == nil {
			return c.isHTTP() || c.serverNameRank(host) > 0
		}
		return findHost(c.Config, c.receive(r, diag.Envoy), diag.Envoy) != nil
	})
	chains = prefer(chains, func(c *chain) bool { return c.isHTTP() || c.serverNameRank(host) > 0 })
	switch len(chains) {
	case 0:
		return nil, nil
	case 1:
		return &Flow{Name: r.Host + r.Path, chain: chains[0], request: &r}, nil
	}
	return nil, fmt.Errorf("several listeners could receive the request: %s", Abbreviate(chainNames(chains)))
}

// serverNameRank is higher the more specifically the chain's server_names match a host. It is 0 for a chain without
// server_names and -1 if none matches.
func (c *chain) serverNameRank(host string) int {
	names := c.Filters.GetFilterChainMatch().GetServerNames()
	if len(names) == 0 {
		return 0
	}
	rank := -1
	for _, name := range names {
		suffix, wildcard := strings.CutPrefix(strings.ToLower(name), "*")
		if suffix == host || wildcard && strings.HasSuffix(host, suffix) {
			rank = max(rank, len(suffix))
		}
	}
	return rank
}

func keep(chains []*chain, test func(*chain) bool) []*chain {
	return slices.DeleteFunc(slices.Clone(chains), func(c *chain) bool { return !test(c) })
}

// prefer narrows chains to those that pass a test, unless none does.
func prefer(chains []*chain, test func(*chain) bool) []*chain {
	if kept := keep(chains, test); len(kept) > 0 {
		return kept
	}
	return chains
}

// Flows returns a flow for every route and TCP proxy of a listener, or of all listeners if the name is empty.
func (t *Table) Flows(listener string) []*Flow {
	var flows []*Flow
	for _, c := range t.chains {
		if !c.calledBy(listener) {
			continue
		}
		if c.Config == nil {
			flows = append(flows, &Flow{Name: c.Name, chain: c})
		}
		for _, host := range c.Config.GetVirtualHosts() {
			if host.GetMatcher() != nil {
				flows = append(flows, &Flow{Name: c.hostName(host), chain: c, host: host, index: -1})
			}
			for i := range host.GetRoutes() {
				flows = append(flows, c.routeFlow(host, i))
			}
		}
	}
	return flows
}

func (c *chain) hostName(host *routev3.VirtualHost) string {
	return strings.TrimPrefix(c.Name+" > "+host.GetName(), " > ")
}

func (c *chain) routeFlow(host *routev3.VirtualHost, index int) *Flow {
	return &Flow{Name: c.hostName(host) + " > " + routeName(host.GetRoutes()[index], index), chain: c, host: host, index: index}
}

func routeName(r *routev3.Route, index int) string {
	return cmp.Or(r.GetName(), fmt.Sprintf("routes[%d]", index))
}

// findHost returns the virtual host for a request: an exact domain, then the longest "*suffix", then the longest
// "prefix*", then "*". Envoy ignores case and needs at least one character for a wildcard; grpc-go does neither.
func findHost(config *routev3.RouteConfiguration, r *received, client diag.Client) *routev3.VirtualHost {
	name, _ := r.header(":authority")
	fold, least := folding(client == diag.Envoy), 1
	if client == diag.GRPC {
		name, least = r.host, 0
	} else {
		if header := config.GetVhostHeader(); header != "" {
			name, _ = r.header(header)
		}
		if config.GetIgnorePortInHostMatching() {
			name, _ = splitPort(name)
		}
	}
	name = fold(name)
	var best *routev3.VirtualHost
	bestKind, bestLength := 0, 0
	for _, host := range config.GetVirtualHosts() {
		for _, domain := range host.GetDomains() {
			domain, kind := fold(domain), 0
			switch {
			case domain == "*":
				kind = 1
			case domain == name:
				return host
			case len(name) < len(domain)-1+least:
			case strings.HasPrefix(domain, "*") && strings.HasSuffix(name, domain[1:]):
				kind = 3
			case strings.HasSuffix(domain, "*") && strings.HasPrefix(name, domain[:len(domain)-1]):
				kind = 2
			}
			if kind > bestKind || kind > 0 && kind == bestKind && len(domain) > bestLength {
				best, bestKind, bestLength = host, kind, len(domain)
			}
		}
	}
	return best
}
