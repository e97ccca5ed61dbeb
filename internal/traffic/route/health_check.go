package route

import (
	"cmp"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	healthv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/health_check/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// IsHealthCheck reports whether a health_check filter answers the requests of a route, whatever the state of its cluster. m may be nil.
func IsHealthCheck(m *hcmv3.HttpConnectionManager, r *routev3.Route) bool {
	return slices.ContainsFunc(m.GetHttpFilters(), func(f *hcmv3.HttpFilter) bool {
		if f.GetDisabled() || !f.GetTypedConfig().MessageIs((*healthv3.HealthCheck)(nil)) {
			return false
		}

		check, isReadable := envoyapi.Settings(f.GetTypedConfig()).(*healthv3.HealthCheck)
		isUnmet := func(h *routev3.HeaderMatcher) bool { return !impliesCondition(r.GetMatch(), h) }
		_, watchesCluster := check.GetClusterMinHealthyPercentages()[r.GetRoute().GetCluster()]
		answersAlone := isReadable && !check.GetPassThroughMode().GetValue() && !watchesCluster
		return answersAlone && !slices.ContainsFunc(check.GetHeaders(), isUnmet)
	})
}

// impliesCondition reports whether the requests of a route meet a condition. It disregards their query.
func impliesCondition(match *routev3.RouteMatch, h *routev3.HeaderMatcher) bool {
	if slices.ContainsFunc(match.GetHeaders(), func(own *routev3.HeaderMatcher) bool { return proto.Equal(own, h) }) {
		return true
	}

	path := cmp.Or(match.GetPath(), match.GetPrefix(), match.GetPathSeparatedPrefix())
	pattern := headerPattern(h)
	if h.GetName() != ":path" || h.GetInvertMatch() || pattern == nil || path == "" {
		return false
	}

	matches := func(path string) bool {
		isMatch, isKnown := envoyapi.MatchString(pattern, path)
		return isKnown && isMatch
	}
	return matches(path) && (match.GetPath() != "" || matches(path+"/any/path"))
}
