package route

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Flow is traffic that can be split over clusters: one kind of request to a listener, everything that one route matches,
// or the connections of a TCP proxy.
type Flow struct {
	Name string
	// OtherRoutes, if set, says why the proxy may have routes that the input lacks. Requests without a route are then untraced.
	OtherRoutes string

	chain   *chain
	request *Request // nil unless a request is followed
	entry   entry    // of the request
	host    *routev3.VirtualHost
	index   int   // of the route in host; -1 if host has a matcher tree
	rivals  []int // see WithRivals

	isAssumedAccepted bool
}

// AsAccepted returns a copy of the flow whose routes are followed even by a library of gRPC that rejects them.
func (f Flow) AsAccepted() *Flow {
	f.isAssumedAccepted = true
	return &f
}

// Chain returns the filter chain that the flow passes.
func (f *Flow) Chain() *deployment.Chain { return f.chain.Chain }

// Parts returns the listener and the route configuration that define the flow.
func (f *Flow) Parts() []deployment.Part { return f.chain.Parts }

// File returns the file that holds the flow's routes.
func (f *Flow) File() string { return f.chain.Parts[len(f.chain.Parts)-1].File }

// Known reports whether the flow is a TCP proxy or has routes that are in the input.
func (f *Flow) Known() bool { return f.chain.TCP != nil || f.chain.Config != nil }

// RouteConfigName returns the name under which the flow's listener asks RDS for its routes, or "".
func (f *Flow) RouteConfigName() string { return f.chain.HTTP.GetRds().GetRouteConfigName() }

// FilterMayChooseSubset reports whether the flow's requests may select another subset than their route does.
// That excuses failures, and the filters before a TCP proxy seldom choose a subset, so their settings must say that they do.
func (f *Flow) FilterMayChooseSubset() bool { return f.chain.FilterMayChooseSubset }

// FilterMayChooseCluster reports whether the flow is a TCP proxy whose connections a filter may send to another cluster.
func (f *Flow) FilterMayChooseCluster() bool {
	return f.chain.TCP != nil && fieldclass.MayChooseTCPCluster(f.chain.Listener, f.chain.Filters)
}

// HasMetadataFilter reports whether a chain has any filter that is able to choose a subset.
func HasMetadataFilter(c *deployment.Chain) bool {
	if c.TCP != nil {
		return fieldclass.MayChooseTCPSubset(c.Listener, c.Filters)
	}
	return c.FilterMayChooseSubset
}

// IsMonitoring reports whether the flow leads to the proxy's own readiness, statistics or admin pages.
func (f *Flow) IsMonitoring() bool { return deployment.IsMonitoring(f.chain.HTTP) }

// MatchesDomain reports whether the flow is a request for which the routes have a virtual host.
func (f *Flow) MatchesDomain(client diag.Client) bool {
	if f.request == nil || f.chain.Config == nil {
		return false
	}
	return findHost(f.chain.Config, f.chain.receive(*f.request, client), client) != nil
}

// VirtualHost returns the virtual host that has the flow's route or takes its request, or nil.
func (f *Flow) VirtualHost(client diag.Client) *routev3.VirtualHost {
	if f.request != nil && f.chain.Config != nil {
		return findHost(f.chain.Config, f.chain.receive(*f.request, client), client)
	}
	return f.host
}

// OnlyCluster returns the cluster to which Envoy sends all of the flow's traffic, or "" if there are several or none.
func (f *Flow) OnlyCluster() string {
	switch {
	case f.request != nil:
		if targets := f.Split(diag.Envoy, nil, &simulate.Options{}).Targets; len(targets) == 1 {
			return targets[0].Cluster
		}
		return ""
	case f.host != nil && f.index >= 0:
		return f.host.GetRoutes()[f.index].GetRoute().GetCluster()
	}
	return f.chain.TCP.GetCluster()
}

// Matched returns the route behind a match in one of the flow's splits, or nil if Envoy answers before it chooses a route.
func (f *Flow) Matched(m simulate.RouteMatch, client diag.Client) *routev3.Route {
	for i, r := range f.VirtualHost(client).GetRoutes() {
		if i >= f.index && routeName(r, i) == m.Name {
			return r
		}
	}
	return nil
}

// DirectStatus returns the status of a match whose action is a direct response, or 0.
func DirectStatus(m simulate.RouteMatch) (status int) {
	_, _ = fmt.Sscanf(m.Action, "direct response %d", &status)
	return status
}

// Flows returns a flow for every route and TCP proxy of a listener, or of all listeners if the name is empty.
// It leaves out spare virtual hosts, which only Find reaches.
func (t *Table) Flows(listener string) []*Flow {
	var flows []*Flow
	for _, c := range t.chains {
		if c.calledBy(listener) {
			flows = append(flows, c.flows()...)
		}
	}
	return flows
}

// HasRoutes reports whether any of the table's flows is Known.
func (t *Table) HasRoutes() bool {
	return slices.ContainsFunc(t.chains, func(c *chain) bool { return slices.ContainsFunc(c.flows(), (*Flow).Known) })
}

func (c *chain) flows() (flows []*Flow) {
	if c.Config == nil {
		return []*Flow{{Name: c.Name, chain: c}}
	}
	for _, host := range c.UsedHosts() {
		flows = append(flows, c.hostFlows(host)...)
	}
	return flows
}

func (c *chain) hostFlows(host *routev3.VirtualHost) (flows []*Flow) {
	if host.GetMatcher() != nil {
		flows = append(flows, &Flow{Name: c.hostName(host), chain: c, host: host, index: -1})
	}
	for i := range host.GetRoutes() {
		flows = append(flows, c.routeFlow(host, i))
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
// "prefix*", then "*". Case is ignored, by grpc-go since 1.86. Only Envoy needs at least one character for a wildcard.
func findHost(config *routev3.RouteConfiguration, r *received, client diag.Client) *routev3.VirtualHost {
	name, _ := r.header(":authority")
	fold, least := envoyapi.Folding(true), 1
	if client == diag.GRPC {
		grpc := grpclib.Client{Library: r.library}
		if grpc.Has(grpclib.ScansDomains) {
			return scanDomains(config, r.host)
		}
		if _, found := InvalidGRPCDomain(config, grpc); found {
			return nil
		}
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

	const (
		noMatch = iota
		matchesAll
		matchesPrefix
		matchesSuffix
	)
	var best *routev3.VirtualHost
	bestKind, bestLength := noMatch, 0
	for _, host := range config.GetVirtualHosts() {
		for _, domain := range host.GetDomains() {
			domain, kind := fold(domain), noMatch
			switch {
			case domain == "*":
				kind = matchesAll
			case domain == name:
				return host
			case len(name) < len(domain)-1+least:
			case strings.HasPrefix(domain, "*") && strings.HasSuffix(name, domain[1:]):
				kind = matchesSuffix
			case strings.HasSuffix(domain, "*") && strings.HasPrefix(name, domain[:len(domain)-1]):
				kind = matchesPrefix
			}

			isLongerMatch := kind != noMatch && kind == bestKind && len(domain) > bestLength
			if kind > bestKind || isLongerMatch {
				best, bestKind, bestLength = host, kind, len(domain)
			}
		}
	}
	return best
}
