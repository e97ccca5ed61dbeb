package route

import (
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Logged is what an access log shows of the way that a request took.
type Logged struct {
	Authority string
	NoHost    bool // no host was tried
	Forwarded bool // a host or a response flag shows that no route answered it directly
}

// Authorities finds the clusters to which logged requests may have gone. Envoy logs the authority as the route has rewritten
// it, so besides the virtual host that matches it, each route that may have written it is a candidate.
type Authorities struct {
	chains      []*chain
	isUnknown   bool                // some routes are not in the input, or are not chosen by the authority
	byLiteral   map[string][]string // the clusters of the routes that write one authority, by that in lower case
	byHostName  []string            // those of the routes that write the name of the chosen host
	byOtherText []string            // those of the routes that take it from the request

	found map[Logged][]string // a log repeats an authority for each host and outcome
}

// IndexAuthorities indexes the routes of some chains.
func IndexAuthorities(chains []*deployment.Chain) *Authorities {
	a := &Authorities{byLiteral: map[string][]string{}, found: map[Logged][]string{}}
	for _, c := range NewTable(chains).chains {
		switch {
		case !c.isHTTP(), deployment.IsMonitoring(c.HTTP):
		case c.Config == nil, c.LacksVirtualHosts(), c.Config.GetVhostHeader() != "":
			a.isUnknown = true
		default:
			a.chains = append(a.chains, c)
			for _, host := range c.Config.GetVirtualHosts() {
				for _, r := range host.GetRoutes() {
					a.addRewrites(r.GetRoute())
				}
			}
		}
	}
	return a
}

func (a *Authorities) addRewrites(action *routev3.RouteAction) {
	addLiteral := func(authority string, clusters ...string) {
		if key := strings.ToLower(authority); key != "" {
			a.byLiteral[key] = append(a.byLiteral[key], clusters...)
		}
	}
	for _, weighted := range action.GetWeightedClusters().GetClusters() {
		addLiteral(weighted.GetHostRewriteLiteral(), weighted.GetName())
	}

	switch rewrite := action.GetHostRewriteSpecifier().(type) {
	case nil:
	case *routev3.RouteAction_HostRewriteLiteral:
		addLiteral(rewrite.HostRewriteLiteral, envoyapi.ClustersOf(action)...)
	case *routev3.RouteAction_AutoHostRewrite:
		if rewrite.AutoHostRewrite.GetValue() {
			a.byHostName = append(a.byHostName, envoyapi.ClustersOf(action)...)
		}
	default:
		a.byOtherText = append(a.byOtherText, envoyapi.ClustersOf(action)...)
	}
}

// Clusters returns the clusters to which a request may have gone, or nil if they are not known or it may have gone to none.
// The list is empty, but not nil, if no route for its authority has a cluster.
func (a *Authorities) Clusters(request Logged) []string {
	if _, isFound := a.found[request]; !isFound {
		a.found[request] = a.search(request)
	}
	return a.found[request]
}

func (a *Authorities) search(request Logged) []string {
	if a.isUnknown || len(a.chains) == 0 || request.Authority == "" {
		return nil
	}

	clusters := slices.Concat(a.byLiteral[strings.ToLower(request.Authority)], a.byOtherText)
	if !request.NoHost {
		clusters = append(clusters, a.byHostName...)
	}

	for _, c := range a.chains {
		host := findHost(c.Config, c.receive(Request{Host: request.Authority, Path: "/"}, diag.Envoy), diag.Envoy)
		if host.GetMatcher() != nil {
			return nil
		}
		for _, r := range host.GetRoutes() {
			if r.GetDirectResponse() != nil && !request.Forwarded {
				return nil
			}
			clusters = append(clusters, envoyapi.ClustersOf(r.GetRoute())...)
		}
	}

	if slices.Contains(clusters, "") {
		return nil
	}
	return append([]string{}, grouping.Distinct(clusters)...)
}
