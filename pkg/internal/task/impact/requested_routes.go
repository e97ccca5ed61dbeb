package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
)

// routesID names a route configuration on both sides.
type routesID struct{ file, name string }

// requestedRoutes returns the route configurations that belong to a proxy only because its listener requests them.
func (s *side) requestedRoutes() map[routesID]bool {
	requested := map[routesID]bool{}
	for _, d := range s.Deployments {
		for _, rc := range d.RequestedRouteConfigs() {
			requested[routesID{s.pairedName(rc.File), rc.Message.GetName()}] = true
		}
	}
	return requested
}

// pairProxies gives no partner to the routes that a removed proxy leaves behind, or that an added one takes. They are not another
// version of that proxy.
func (c *comparison) pairProxies() []proxyPair {
	before, oldRoutes := c.was.separateRoutes(c.now.requestedRoutes())
	after, newRoutes := c.now.separateRoutes(c.was.requestedRoutes())

	oldKey := func(p *proxy) pairing.Key { return c.was.proxyKey(p) }
	newKey := func(p *proxy) pairing.Key { return c.now.proxyKey(p) }
	pairs := matchSides(before, after, oldKey, newKey)
	for _, p := range newRoutes {
		pairs = append(pairs, proxyPair{New: p})
	}
	for _, p := range oldRoutes {
		pairs = append(pairs, proxyPair{Old: p})
	}
	return pairs
}

// separateRoutes sets apart the proxies that consist only of route configurations which the other side has requested.
func (s *side) separateRoutes(requested map[routesID]bool) (proxies, routes []*proxy) {
	isUnrequested := func(rc eds.RouteConfig) bool {
		return !requested[routesID{s.pairedName(rc.File), rc.Message.GetName()}]
	}
	for _, p := range s.proxies {
		hasOnlyRoutes := p.Bootstrap == nil && len(p.Listeners())+len(p.clusters) == 0
		if hasOnlyRoutes && !slices.ContainsFunc(p.RouteConfigs(), isUnrequested) {
			routes = append(routes, p)
		} else {
			proxies = append(proxies, p)
		}
	}
	return proxies, routes
}

// withoutRoutes leaves out the route configurations without a listener that the other side has requested. They would seem to be
// added or removed, although only a listener has changed.
func (s *side) withoutRoutes(listeners []*listener, requested map[routesID]bool) []*listener {
	return slices.DeleteFunc(listeners, func(l *listener) bool {
		return l.message == nil && requested[routesID{s.pairedName(l.at.file), l.chains[0].config.GetName()}]
	})
}
