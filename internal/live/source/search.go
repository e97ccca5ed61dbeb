package source

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/live/xds"
)

// The pause before a search is repeated doubles between these limits, as Envoy's does between streams.
const (
	firstSearchPause = 500 * time.Millisecond
	maxSearchPause   = 30 * time.Second
)

// search tries one protocol after another until the server answers. Each attempt is the real request, because a separate
// probe upsets some servers.
type search struct {
	server    *Server
	protocols []Protocol
	oneStream bool // as the user has set it
	ask       func(context.Context, handler) (*Fetched, error)
	onEvent   handler
	isFound   bool
}

// attempt is the result of asking with one protocol.
type attempt struct {
	Protocol
	fetched *Fetched // nil for a watch
	err     error
}

// search calls ask for each protocol that the server's refusals leave possible, and leaves the server at the protocol of the
// result. With Reconnect it starts over if none works.
func (s *Server) search(ctx context.Context, onEvent handler, ask func(context.Context, handler) (*Fetched, error)) (*Fetched, error) {
	s.Dial.Contact = &s.contact
	q := &search{server: s, protocols: s.protocols(), oneStream: s.Proxy.Subscriptions.OneStream, ask: ask, onEvent: onEvent}
	for pause := firstSearchPause; ; pause = min(2*pause, maxSearchPause) {
		result := q.tryEach(ctx)
		s.use(result.Protocol, q.oneStream)

		failed, hasFailed := errors.AsType[*xds.StreamError](result.err)
		if !hasFailed || !q.isWorthRepeating(failed) {
			if s.hasAnswered.Load() || !hasFailed && result.Protocol != q.protocols[0] {
				q.settle(result.Protocol)
			}
			return result.fetched, result.err
		}

		if onEvent(closedEvent(failed, pause)) != nil {
			return result.fetched, result.err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return result.fetched, result.err
		}
	}
}

// tryEach returns the attempt that the server has answered, or else the first of the failures that say most.
func (q *search) tryEach(ctx context.Context) attempt {
	var reported attempt
	for left := q.protocols; len(left) > 0; {
		p := left[0]
		overREST := only(left, Protocol.isREST)
		latest, isHeld := q.try(ctx, p, len(overREST) > 0)
		if isHeld {
			left, reported = overREST, attempt{}
			continue
		}
		if q.isFound || !errors.As(latest.err, new(*xds.StreamError)) {
			return latest
		}

		if reported.err == nil || latest.outranks(reported) {
			reported = latest
		}
		left = latest.leaves(left[1:])
		if q.server.hasAnswered.Load() { // with the clusters of named assignments, or with a list of others
			left = only(left, func(other Protocol) bool { return other.isGRPC() && other.TransportVersion == p.TransportVersion })
		}
	}
	return reported
}

// try asks with one protocol. If mayBeREST is set, it gives up a stream that a proxy holds in front of a REST server.
func (q *search) try(ctx context.Context, p Protocol, mayBeREST bool) (_ attempt, isHeld bool) {
	q.server.use(p, q.oneStream)
	q.server.contact.RefusesClusters.Store(false) // it may have them in this protocol
	ctx, cancel := context.WithCancel(ctx)
	var probing sync.WaitGroup
	if mayBeREST && !isPolled(p.Transport) {
		probe := q.server.restProbe()
		probing.Go(func() {
			if isHeld = isHeldBeforeREST(ctx, probe); isHeld {
				cancel()
			}
		})
	}

	fetched, err := q.ask(ctx, func(ev *xds.Event) error { return q.handle(p, ev) })
	cancel()
	probing.Wait()
	return attempt{p, fetched, err}, isHeld
}

// leaves returns those of the untried protocols that may still work after a failed attempt.
func (a attempt) leaves(untried []Protocol) []Protocol {
	overREST, overGRPC := only(untried, Protocol.isREST), only(untried, Protocol.isGRPC)
	switch kind := a.failure(); {
	case kind == refused, kind == unexplained && a.Transport == xds.SotW:
		return untried
	case kind != wrongPort:
		return nil
	case a.isREST():
		return overGRPC
	case isUnimplemented(a.err): // a 404 over HTTP/2, which may also be from a proxy that routes only some services
		return slices.Concat(overREST, overGRPC)
	}
	return overREST
}

// outranks reports whether a failure says more than an earlier one. What a gRPC port makes of REST says nothing.
func (a attempt) outranks(earlier attempt) bool {
	isGRPCPort := earlier.isGRPC() && earlier.failure() != wrongPort
	if isGRPCPort && a.isREST() {
		return false
	}
	return a.failure() > earlier.failure()
}

// isWorthRepeating reports whether to wait for the server. One that has neither service will not get it.
func (q *search) isWorthRepeating(failed *xds.StreamError) bool {
	isHopeless := failed.Code == codes.Unimplemented && q.server.Open.Service
	return q.server.Reconnect && !q.isFound && !isHopeless
}

// handle passes on an event of an attempt, and ends an attempt that would otherwise reconnect with the wrong protocol.
func (q *search) handle(p Protocol, ev *xds.Event) error {
	switch {
	case q.isFound:
	case ev.Kind == xds.Received && ev.IsCDS() && len(q.server.Names) > 0: // the assignments may be on another service
	case ev.Kind == xds.Received:
		q.settle(p)
	case ev.Kind == xds.Closed && !q.staysWith(attempt{Protocol: p, err: closeError(ev)}):
		return dismiss(ev, q.onEvent)
	}
	return q.onEvent(ev)
}

// staysWith reports whether a failure is no reason to try another protocol, or to start over.
func (q *search) staysWith(a attempt) bool {
	return a.Protocol == q.protocols[0] && len(a.leaves(q.protocols[1:])) == 0
}

func (q *search) settle(p Protocol) {
	if !q.isFound && q.server.OnFound != nil {
		q.server.OnFound(p)
	}
	q.isFound = true
}
