package clusterref

import (
	"cmp"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	procv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ext_proc/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// MakesCalls reports whether an HTTP filter is on by default, and calls its service for one of the routes. That is assumed if
// they are nil, or list none.
func MakesCalls(f *hcmv3.HttpFilter, routes *routev3.RouteConfiguration) bool {
	if f.GetDisabled() {
		return false
	}

	name, settings := f.GetName(), envoyapi.Settings(f.GetTypedConfig())
	hasRoutes := false
	for _, host := range routes.GetVirtualHosts() {
		if host.GetMatcher() != nil { // its routes are not followed
			return true
		}

		for _, r := range host.GetRoutes() {
			hasRoutes = true
			inherited := cmp.Or(r.GetTypedPerFilterConfig()[name], host.GetTypedPerFilterConfig()[name], routes.GetTypedPerFilterConfig()[name])
			calls := func(weighted *routev3.WeightedCluster_ClusterWeight) bool {
				if override := cmp.Or(weighted.GetTypedPerFilterConfig()[name], inherited); override != nil {
					return !disables(override)
				}
				return hasWork(settings, host, r)
			}

			weighted := r.GetRoute().GetWeightedClusters().GetClusters()
			if len(weighted) == 0 && calls(nil) || slices.ContainsFunc(weighted, calls) {
				return true
			}
		}
	}
	return !hasRoutes
}

// disables reports whether an entry of typed_per_filter_config turns its filter off.
func disables(override *anypb.Any) bool {
	switch config := envoyapi.Settings(override).(type) {
	case *routev3.FilterConfig:
		return config.GetDisabled() || disables(config.GetConfig())
	case interface{ GetDisabled() bool }:
		return config.GetDisabled()
	}
	return false
}

// hasWork is false for a rate limit without actions, and for an external processor that skips headers and bodies.
func hasWork(settings proto.Message, host *routev3.VirtualHost, r *routev3.Route) bool {
	switch f := settings.(type) {
	case interface{ GetRateLimits() []*routev3.RateLimit }:
		return len(f.GetRateLimits())+len(host.GetRateLimits())+len(r.GetRoute().GetRateLimits()) > 0
	case *procv3.ExternalProcessor:
		mode := f.GetProcessingMode()
		skipsHeaders := mode.GetRequestHeaderMode() == procv3.ProcessingMode_SKIP && mode.GetResponseHeaderMode() == procv3.ProcessingMode_SKIP
		skipsBodies := mode.GetRequestBodyMode() == procv3.ProcessingMode_NONE && mode.GetResponseBodyMode() == procv3.ProcessingMode_NONE
		return !skipsHeaders || !skipsBodies
	}
	return true
}
