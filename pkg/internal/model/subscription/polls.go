package subscription

import (
	"context"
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

type pollTraceKey struct{}

// WithPollTrace returns a context under which the REST client reports each poll, in the manner of net/http/httptrace.
// report may be called concurrently.
func WithPollTrace(ctx context.Context, report func(Poll)) context.Context {
	return context.WithValue(ctx, pollTraceKey{}, report)
}

// TracePoll reports a poll to the context's trace, if it has one.
func TracePoll(ctx context.Context, p Poll) {
	if report, ok := ctx.Value(pollTraceKey{}).(func(Poll)); ok {
		report(p)
	}
}
