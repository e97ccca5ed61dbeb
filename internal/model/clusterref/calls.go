package clusterref

import (
	"cmp"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	procv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ext_proc/v3"
	ratelimitv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ratelimit/v3"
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
				override := cmp.Or(weighted.GetTypedPerFilterConfig()[name], inherited)
				return !disables(override) && hasWork(settings, override, host, r)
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

// hasWork is false for a rate limit that has nothing to ask about a route, and for an external processor that skips headers and
// bodies. override may be nil.
func hasWork(settings proto.Message, override *anypb.Any, host *routev3.VirtualHost, r *routev3.Route) bool {
	switch f := settings.(type) {
	case *ratelimitv3.RateLimit:
		perRoute, _ := withoutWrapper(override).(*ratelimitv3.RateLimitPerRoute)
		seesAnyRequest := f.GetRequestType() != "internal"
		return seesAnyRequest && r.GetRoute() != nil && HasRateLimits(f, perRoute, host, r)
	case *procv3.ExternalProcessor:
		if override != nil {
			return true
		}
		mode := f.GetProcessingMode()
		skipsHeaders := mode.GetRequestHeaderMode() == procv3.ProcessingMode_SKIP && mode.GetResponseHeaderMode() == procv3.ProcessingMode_SKIP
		skipsBodies := mode.GetRequestBodyMode() == procv3.ProcessingMode_NONE && mode.GetResponseBodyMode() == procv3.ProcessingMode_NONE
		return !skipsHeaders || !skipsBodies
	}
	return true
}

func withoutWrapper(override *anypb.Any) proto.Message {
	settings := envoyapi.Settings(override)
	if wrapper, ok := settings.(*routev3.FilterConfig); ok {
		return envoyapi.Settings(wrapper.GetConfig())
	}
	return settings
}

// HasRateLimits reports whether the filter asks its service before it lets the requests of a route pass. perRoute may be nil.
func HasRateLimits(limiter *ratelimitv3.RateLimit, perRoute *ratelimitv3.RateLimitPerRoute, host *routev3.VirtualHost, r *routev3.Route) bool {
	blocks := func(l *routev3.RateLimit) bool { return !l.GetApplyOnStreamDone() }
	for _, own := range [][]*routev3.RateLimit{perRoute.GetRateLimits(), limiter.GetRateLimits()} {
		if len(own) > 0 {
			return slices.ContainsFunc(own, blocks)
		}
	}

	limits, mode := r.GetRoute().GetRateLimits(), perRoute.GetVhRateLimits()
	includesHost := mode == ratelimitv3.RateLimitPerRoute_INCLUDE || r.GetRoute().GetIncludeVhRateLimits().GetValue() //nolint:staticcheck // Envoy still reads it
	if includesHost || mode == ratelimitv3.RateLimitPerRoute_OVERRIDE && len(limits) == 0 {
		limits = slices.Concat(limits, host.GetRateLimits())
	}
	return slices.ContainsFunc(limits, func(l *routev3.RateLimit) bool { return blocks(l) && l.GetStage().GetValue() == limiter.GetStage() })
}
