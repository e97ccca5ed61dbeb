package subscription

import (
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

// PollTimeout returns how long Envoy waits for the response to a poll. It is 0 if the subscription does not use REST.
func (e Entry) PollTimeout() time.Duration {
	switch api := e.API(); {
	case api.GetApiType() != corev3.ApiConfigSource_REST:
		return 0
	case api.GetRequestTimeout() == nil:
		return time.Second
	default:
		return api.GetRequestTimeout().AsDuration()
	}
}

// Poll is a REST request that the server has answered.
type Poll struct {
	TypeURL string
	Names   []string
	Took    time.Duration // until the whole response had arrived
}
