package route

import (
	"cmp"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	faultv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/fault/v3"
	localratelimitv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/local_ratelimit/v3"
	ratelimitv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ratelimit/v3"
	sessionv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/stateful_session/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/pkg/eds"
)

// isHTTPFilterInEffect reports whether a filter with a fieldclass.Purpose can act on the requests to a destination.
func (s *splitter) isHTTPFilterInEffect(f *hcmv3.HttpFilter, to destination) bool {
	config, enabled := s.filterConfig(f, to)
	hasNoSettings := config == nil && f.GetConfigType() == nil
	if !enabled || hasNoSettings {
		return false
	}

	config = envoyapi.FromTypedStruct(config)
	if limiter, isGlobal := envoyapi.Settings(f.GetTypedConfig()).(*ratelimitv3.RateLimit); isGlobal {
		perRoute, _ := config.(*ratelimitv3.RateLimitPerRoute) // it adds to the filter's settings
		return s.isEnforced(limiter) && clusterref.HasRateLimits(limiter, perRoute, s.host, to.route)
	}
	return s.isInEffect(config, to)
}

// isInEffect reports whether a filter's settings let it pin or refuse anything. Settings that cannot be read are assumed to.
func (s *splitter) isInEffect(config proto.Message, to destination) bool {
	switch c := config.(type) {
	case *sessionv3.StatefulSession:
		return c.GetSessionState() != nil
	case *sessionv3.StatefulSessionPerRoute:
		return c.GetStatefulSession().GetSessionState() != nil
	case *faultv3.HTTPFault:
		return s.mayAbort(c, to.cluster)
	case *localratelimitv3.LocalRateLimit:
		return s.isAboveZero(c.GetFilterEnabled()) && s.isAboveZero(c.GetFilterEnforced())
	case switchable:
		return s.isOn(c.GetRuntimeEnabled())
	}
	return true
}

// isStrictSession reports whether a filter fails a request whose pinned host cannot be used, instead of choosing another.
func (s *splitter) isStrictSession(f *hcmv3.HttpFilter, to destination) bool {
	config, _ := s.filterConfig(f, to)
	switch c := envoyapi.FromTypedStruct(config).(type) {
	case *sessionv3.StatefulSession:
		return c.GetStrict()
	case *sessionv3.StatefulSessionPerRoute:
		return c.GetStatefulSession().GetStrict()
	}
	return false
}

// switchable is the local rate limit of a listener or a filter chain.
type switchable interface {
	GetRuntimeEnabled() *corev3.RuntimeFeatureFlag
}

func (s *splitter) mayAbort(fault *faultv3.HTTPFault, cluster string) bool {
	if fault.GetAbort() == nil || cmp.Or(fault.GetUpstreamCluster(), cluster) != cluster {
		return false
	}
	return s.isAboveZero(&corev3.RuntimeFractionalPercent{DefaultValue: fault.GetAbort().GetPercentage(), RuntimeKey: abortKey(fault)})
}

// isEnforced is true by default, unlike the same settings of a local rate limit.
func (s *splitter) isEnforced(limiter *ratelimitv3.RateLimit) bool {
	isOff := func(part *corev3.RuntimeFractionalPercent) bool { return part != nil && !s.isAboveZero(part) }
	return !isOff(limiter.GetFilterEnabled()) && !isOff(limiter.GetFilterEnforced())
}

func (s *splitter) isAboveZero(part *corev3.RuntimeFractionalPercent) bool {
	return readFraction(part, s.runtime).value() > 0
}

func (s *splitter) isOn(flag *corev3.RuntimeFeatureFlag) bool {
	if on, isSet := eds.RuntimeFlag(s.runtime[flag.GetRuntimeKey()]); isSet {
		return on
	}
	return flag.GetDefaultValue() == nil || flag.GetDefaultValue().GetValue()
}
