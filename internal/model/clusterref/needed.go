package clusterref

import (
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	authzv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ext_authz/v3"
	procv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ext_proc/v3"
	ratelimitv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/ratelimit/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
)

// FailsClosed reports whether a filter, which may be nil, is known to refuse requests if its service does not answer. runtime has the
// keys with which the proxy starts.
func FailsClosed(filter proto.Message, runtime map[string]*structpb.Value) bool {
	if f, ok := filter.(interface {
		GetFilterEnabled() *corev3.RuntimeFractionalPercent
	}); ok && f.GetFilterEnabled() != nil {
		return false
	}

	switch f := filter.(type) {
	case *authzv3.ExtAuthz:
		return !f.GetFailureModeAllow() && !f.GetShadowMode() && f.GetFilterEnabledMetadata() == nil
	case *procv3.ExternalProcessor:
		return !f.GetFailureModeAllow() && !f.GetObservabilityMode()
	case *ratelimitv3.RateLimit:
		if part := f.GetFailureModeDenyPercent(); part != nil {
			return part.GetDefaultValue().GetNumerator() > 0 && runtime[part.GetRuntimeKey()] == nil
		}
		return f.GetFailureModeDeny()
	case interface{ GetFailureModeAllow() bool }:
		return !f.GetFailureModeAllow()
	case interface{ GetFailureModeDeny() bool }:
		return f.GetFailureModeDeny()
	}
	return false
}
