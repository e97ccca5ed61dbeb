package match

import (
	"slices"

	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RoutesID names a route configuration on both sides.
type RoutesID struct{ File, Name string }

// RequestedRoutes returns the route configurations that belong to a proxy only because its listener requests them.
func RequestedRoutes(s *side.Index) map[RoutesID]bool {
	requested := map[RoutesID]bool{}
	for _, d := range s.Deployments {
		for _, rc := range d.RequestedRouteConfigs() {
			requested[RoutesID{s.PairedName(rc.File), rc.Message.GetName()}] = true
		}
	}
	return requested
}

// separateRoutes sets apart the proxies that consist only of route configurations which the other side has requested.
func separateRoutes(s *side.Index, requested map[RoutesID]bool) (proxies, routes []*side.Proxy) {
	isUnrequested := func(rc eds.RouteConfig) bool {
		return !requested[RoutesID{s.PairedName(rc.File), rc.Message.GetName()}]
	}
	for _, p := range s.AllProxies {
		hasOnlyRoutes := p.Bootstrap == nil && len(p.Listeners())+len(p.Clusters) == 0
		if hasOnlyRoutes && !slices.ContainsFunc(p.RouteConfigs(), isUnrequested) {
			routes = append(routes, p)
		} else {
			proxies = append(proxies, p)
		}
	}
	return proxies, routes
}
