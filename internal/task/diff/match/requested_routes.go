package match

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RoutesID names a route configuration on both sides.
type RoutesID struct{ File, Name string }

// RequestedRoutes returns the route configurations that belong to a proxy only because its listener requests them, by name or by path.
func RequestedRoutes(s *side.Index) map[RoutesID]*routev3.RouteConfiguration {
	requested := map[RoutesID]*routev3.RouteConfiguration{}
	isLoaded := func(rc eds.RouteConfig) bool {
		entry := s.Places[rc.Message].Resource
		return entry != nil && entry.Followed
	}
	for _, d := range s.Deployments {
		for _, rc := range slices.Concat(d.RequestedRouteConfigs(), grouping.Where(d.RouteConfigs(), isLoaded)) {
			requested[RoutesID{s.PairedName(rc.File), rc.Message.GetName()}] = rc.Message
		}
	}
	return requested
}

// separateRoutes sets apart the proxies that consist only of route configurations which the other side has requested.
func separateRoutes(s *side.Index, requested map[RoutesID]*routev3.RouteConfiguration) (proxies, routes []*side.Proxy) {
	isUnrequested := func(rc eds.RouteConfig) bool {
		return requested[RoutesID{s.PairedName(rc.File), rc.Message.GetName()}] == nil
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
