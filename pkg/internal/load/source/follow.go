package source

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/xds"
)

type handler = func(*xds.Event) error

// asker is xds.Fetch or xds.Watch without names. A watch returns no tracker.
type asker func(context.Context, xds.Options, handler) (*xds.Tracker, error)

// Watch is xds.Watch for the client's subscriptions.
func (s *Server) Watch(ctx context.Context, onEvent handler) error {
	ctx, polls := s.checkPolls(ctx, s.OnSlowPoll)
	watch := func(ctx context.Context, o xds.Options, onEvent handler) (*xds.Tracker, error) {
		return nil, xds.Watch(ctx, o, s.Names, func(ev *xds.Event) error {
			polls.expectAssignments(ev)
			return onEvent(ev)
		})
	}
	return s.withTransport(onEvent, func(onEvent handler) error {
		search := &clusterSearch{server: s, ask: watch, onEvent: onEvent}
		search.onGiveUp = func(o xds.Options, whyNot string) {
			s.dropClusters(o)
			_ = onEvent(&xds.Event{Kind: xds.Note, Time: time.Now(), Text: "clusters are not watched: " + whyNot}) // a failure to write recurs
		}
		_, err := search.run(ctx)
		return err
	})
}

// dropClusters takes over the options with which a server without CDS has answered.
func (s *Server) dropClusters(o xds.Options) {
	s.Service = o.Service
	s.Proxy.Subscriptions.Clusters = o.Subscriptions.Clusters
	s.Proxy.Subscriptions.Assignments = o.Subscriptions.Assignments
}

// clusterSearch asks for the clusters and their assignments. If the server turns out to have only assignments, it continues on
// the stream that has shown that.
type clusterSearch struct {
	server  *Server
	ask     asker
	onEvent handler
	// onGiveUp is called before the events of the request without clusters.
	onGiveUp func(o xds.Options, whyNot string)

	mu          sync.Mutex // guards the fields below, and onEvent until the clusters are given up
	hasClusters bool
	isGivenUp   bool
	hasCutPoll  bool       // a poll that would have been repeated was ended, because the server lacks its path
	attempt     *xds.Event // the note that another service is tried, which matters only if that one has clusters
}

func (c *clusterSearch) run(ctx context.Context) (*xds.Tracker, error) {
	s := c.server
	o := s.Options
	o.Subscriptions = s.Proxy.Subscriptions.Clone()
	if len(s.Names) > 0 || s.IsRunning || !o.Subscriptions.Asks(o.Subscriptions.Clusters) {
		return c.ask(ctx, o, c.onEvent)
	}

	asking, stopAsking := context.WithCancel(ctx)
	defer stopAsking()
	silence, endSilence := context.WithCancel(ctx)
	var replacement *standby
	var waiting sync.WaitGroup
	if o.Subscriptions.Clusters.Assumed {
		waiting.Go(func() {
			if replacement = c.replaceIfSilent(ctx, silence, o); replacement != nil {
				<-replacement.done // some servers fail when a stream ends, so the silent one stays open until now
				stopAsking()
			}
		})
	}

	tracker, err := c.ask(asking, o, func(ev *xds.Event) error { return c.handle(ev, endSilence) })
	endSilence()
	waiting.Wait()
	if replacement != nil {
		return replacement.tracker, replacement.err
	}
	if c.hasClusters || !isTypeRefused(err) {
		return tracker, err
	}

	replacement = c.findStandby(ctx, ctx, o)
	switch {
	case replacement == nil && c.hasCutPoll:
		return c.ask(ctx, o, c.onEvent)
	case replacement == nil, isClosed(replacement.done):
		return tracker, err
	case !replacement.isAnswered() && !s.Reconnect:
		replacement.stop()
		return tracker, s.silentEDSError()
	}

	c.onGiveUp(replacement.options, "the server has EDS, but refuses CDS")
	replacement.adopt()
	<-replacement.done
	return replacement.tracker, replacement.err
}

// handle takes the events of the request for clusters.
func (c *clusterSearch) handle(ev *xds.Event, heard func()) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	isAttempt := ev.Kind == xds.Note && !ev.Ignored
	switch {
	case c.isGivenUp:
		return xds.Stop(nil)
	case c.hasClusters:
	case isAttempt && c.attempt == nil && c.server.Proxy.Subscriptions.Clusters.Assumed:
		c.attempt = ev
		return nil
	case ev.Kind == xds.Closed && ev.Retry >= 0 && lacksPath(ev.Err):
		c.hasCutPoll = true
		return ev.Err
	case ev.Kind == xds.Received && ev.IsCDS():
		c.hasClusters = true
		heard()
		if c.attempt != nil && !c.server.IsFirstAttempt {
			_ = c.onEvent(c.attempt) // a failure to write recurs with the next event
		}
	}
	return c.onEvent(ev)
}

// replaceIfSilent returns the request that has taken over, or nil if silence ends first or the server lists no assignments.
func (c *clusterSearch) replaceIfSilent(ctx, silence context.Context, o xds.Options) *standby {
	if !sleep(silence, listAssignmentsAfter) {
		return nil
	}
	b := c.findStandby(ctx, silence, o)
	if b == nil {
		return nil
	}
	grace := lastChance
	if c.server.IsFirstAttempt {
		grace = minPatience
	}
	if !b.isAnswered() || !sleep(silence, max(grace, o.ClusterWait)) || !c.giveUp() {
		b.stop()
		return nil
	}
	c.onGiveUp(b.options, "the server answers only requests for assignments (if it is slow, raise --cluster-wait)")
	b.adopt()
	return b
}

// giveUp reports whether the clusters are still missing, and if so, ignores them from now on.
func (c *clusterSearch) giveUp() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isGivenUp = !c.hasClusters
	return c.isGivenUp
}

// findStandby asks each service for assignments without clusters. It returns the request that has brought some, or else one
// whose stream was accepted and is silent, or else nil. It waits no longer than waiting lasts.
func (c *clusterSearch) findStandby(ctx, waiting context.Context, o xds.Options) (silent *standby) {
	if !canList(o) {
		return nil
	}

	l := o.Subscriptions.Clone()
	services := []xds.Service{o.Service}
	if l.Clusters.Assumed || len(l.Names(l.Assignments)) == 0 {
		l.Assignments = []subscription.Entry{subscription.Assume("")}
		services = servicesToTry(o, xds.ServiceEDS, xds.ServiceADS)
	}
	l.Clusters = subscription.Entry{}
	o.Subscriptions = l

	for _, o.Service = range services {
		b := startStandby(ctx, o, c.ask, c.onEvent)
		isOpen := b.await(waiting, lastChance)
		if b.isAnswered() {
			c.server.hasAnswered.Store(true)
			silent.stop()
			return b
		}

		if isOpen && silent == nil && o.Transport != xds.REST {
			silent = b
		} else {
			b.stop()
		}
		if waiting.Err() != nil {
			break
		}
	}
	return silent
}

// canList reports whether xds.Subscriber, and with it a request for all assignments, works with the options.
func canList(o xds.Options) bool {
	return o.Transport != xds.Unary && cmp.Or(o.TransportVersion, xds.V3) == xds.V3 && cmp.Or(o.ResourceVersion, xds.V3) == xds.V3
}

// servicesToTry returns the service that the options choose, or else the given ones. Polls have no choice.
func servicesToTry(o xds.Options, services ...xds.Service) []xds.Service {
	if o.Service == xds.ServiceADS || o.Service == xds.ServiceEDS || o.Transport == xds.REST {
		return []xds.Service{o.Service}
	}
	return services
}

// isTypeRefused reports whether a server ended a stream or a poll because it does not serve the requested type.
func isTypeRefused(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	if !ok || failed.HTTP != 0 {
		return lacksPath(err)
	}
	return slices.Contains([]codes.Code{codes.Unknown, codes.Unimplemented, codes.NotFound, codes.InvalidArgument}, failed.Code)
}

// lacksPath reports whether a REST server has nothing at the path of a poll.
func lacksPath(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	return ok && slices.Contains([]int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented}, failed.HTTP)
}

// sleep waits for the given time, but leaves half of what ctx has left for the next step. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	if deadline, ok := ctx.Deadline(); ok {
		d = min(d, max(time.Until(deadline)/2, 10*time.Millisecond))
	}
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
