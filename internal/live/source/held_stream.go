package source

import (
	"cmp"
	"context"
	"time"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
)

// restProbe returns the options for a single REST request for assignments.
func (s *Server) restProbe() xds.Options {
	o := s.Options
	o.Transport = xds.REST
	o.Reconnect = false
	o.Subscriptions = subscription.WithoutBootstrap()
	o.Subscriptions.OneStream = true
	o.Subscriptions.Clusters = subscription.Entry{}
	o.Subscriptions.Assignments = []subscription.Entry{subscription.Assume(cmp.Or(s.givenNames()...))}
	return o
}

// isHeldBeforeREST reports whether the server's streams wait in a proxy that stands before a REST server. nginx passes a
// request on only when it has ended, which a stream never does. An idle gRPC server sends no headers either, so only a
// discovery response to the probe counts.
func isHeldBeforeREST(ctx context.Context, probe xds.Options) bool {
	contact := probe.Dial.Contact
	for hasSent := false; !hasSent; hasSent = contact.HasSent.Load() {
		if !sleep(ctx, heldAfter-slowGreetingWait) || contact.HasHeaders.Load() {
			return false
		}
	}

	due := time.Now().Add(slowGreetingWait)
	if probe.Dial.Plaintext && isPlainHTTP2(ctx, probe.Dial, slowGreetingWait) {
		return false // it speaks no HTTP/1
	}
	if !sleep(ctx, time.Until(due)) || contact.HasHeaders.Load() {
		return false
	}

	isAnswered := false
	_ = xds.Watch(ctx, probe, nil, func(ev *xds.Event) error { // a failure leaves the diagnosis to the stream
		if ev.Kind == xds.Sent {
			return nil
		}
		isAnswered = isAnswered || ev.Kind == xds.Received
		return xds.Stop(nil)
	})
	return isAnswered && !contact.HasHeaders.Load()
}
