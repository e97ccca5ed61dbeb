package source

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
)

type handler = func(*xds.Event) error

// asker is xds.Fetch or xds.Watch without names. A watch returns no tracker.
type asker func(context.Context, xds.Options, handler) (*xds.Tracker, error)

// Watch is xds.Watch for the client's subscriptions.
func (s *Server) Watch(ctx context.Context, onEvent handler) error {
	polls := s.checkPolls(s.OnSlowPoll)
	s.IsWithheld = s.withholdingCheck(s.requestListing)
	watch := func(ctx context.Context, o xds.Options, onEvent handler) (*xds.Tracker, error) {
		return nil, xds.Watch(ctx, s.withWaits(ctx, o, s.Names), s.Names, func(ev *xds.Event) error {
			if err := cmp.Or(s.checkNodeIsFree(ev), s.checkAgentStream(ev)); err != nil {
				return err
			}
			polls.expectAssignments(ev)
			s.keepClusters(ev)
			return onEvent(ev)
		})
	}

	_, err := s.search(ctx, onEvent, func(ctx context.Context, onEvent handler) (*Fetched, error) {
		note := func(text string) {
			_ = onEvent(&xds.Event{Kind: xds.Note, Time: time.Now(), Text: text}) // a failure to write recurs
		}
		clusters := &clusterSearch{server: s, ask: watch, onEvent: onEvent, onWait: note}
		clusters.onGiveUp = func(why cdsState) { note("clusters are not watched: " + why.reason()) }
		_, err := clusters.run(ctx)
		return nil, err
	})
	return err
}

// cdsState is what a request for all clusters has shown so far.
type cdsState int

const (
	cdsSilent cdsState = iota
	cdsRefused
	cdsEmpty
	cdsServed
)

// reason says why there are no clusters.
func (state cdsState) reason() string {
	switch state {
	case cdsRefused:
		return "the server has EDS, but refuses CDS"
	case cdsEmpty:
		return "the server has no clusters for this node"
	}
	return waitExpired
}

// clusterSearch asks for the clusters and their assignments with one protocol. If CDS is refused, empty or silent, it asks for
// assignments alone.
type clusterSearch struct {
	server  *Server
	ask     asker
	onEvent handler
	onWait  func(text string) // see Server.OnWait
	// onGiveUp is called before the events of the request without clusters.
	onGiveUp func(why cdsState)

	mu        sync.Mutex // guards the fields below, and onEvent until the clusters are given up
	state     cdsState
	isGivenUp bool
}

func (c *clusterSearch) run(ctx context.Context) (*xds.Tracker, error) {
	s := c.server
	o := s.Options
	o.Subscriptions = s.Proxy.Subscriptions.Clone()
	if len(s.Names) > 0 || s.IsRunning || !o.Subscriptions.Asks(o.Subscriptions.Clusters) {
		return c.ask(ctx, o, c.onEvent)
	}

	asking, stopAsking := context.WithCancelCause(ctx)
	defer stopAsking(nil)
	silence, endSilence := context.WithCancel(ctx)
	isAssumed := o.Subscriptions.Clusters.Assumed
	var b *standby
	var waiting sync.WaitGroup
	if isAssumed {
		waiting.Go(func() { b = c.replaceIfSilent(ctx, silence, o, stopAsking) })
	}

	tracker, err := c.ask(asking, o, func(ev *xds.Event) error { return c.handle(ev, endSilence) })
	endSilence()
	waiting.Wait()

	isOutOfTime := errors.Is(context.Cause(asking), context.DeadlineExceeded)
	isFetched := tracker != nil && err == nil
	switch {
	case c.isGivenUp:
		return b.tracker, b.err
	case c.state == cdsSilent && isOutOfTime && b != nil && b.isEmpty():
		return tracker, outcome.UnansweredError{Err: hint.Add(s.nothingServed(tracker, b), LateClustersHint)}
	case c.state == cdsSilent && isTypeRefused(err):
		c.state = cdsRefused
		return c.replaceRefused(ctx, o, tracker, err)
	case c.state == cdsEmpty && isAssumed && isFetched:
		return c.replaceEmpty(ctx, o, tracker)
	}
	return tracker, err
}

// handle takes the events of the request for clusters.
func (c *clusterSearch) handle(ev *xds.Event, onClusters func()) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	switch {
	case c.isGivenUp:
		return xds.Stop(nil)
	case c.state == cdsSilent && ev.Kind == xds.Closed && c.isLastingRefusal(ev):
		return dismiss(ev, c.onEvent)
	case c.state == cdsServed, ev.Kind != xds.Received, !ev.IsCDS():
	case len(ev.Resources) == 0:
		c.state = cdsEmpty
	default:
		c.state = cdsServed
		onClusters()
	}
	return c.onEvent(ev)
}

// isLastingRefusal reports whether not to reconnect for clusters. If the bootstrap has CDS, an error on a stream may pass.
func (c *clusterSearch) isLastingRefusal(ev *xds.Event) bool {
	switch {
	case len(ev.Names) > 0: // the stream of a static cluster
		return false
	case c.server.Proxy.Subscriptions.Clusters.Assumed:
		return isTypeRefused(ev.Err)
	}
	return lacksPath(ev.Err)
}

// replaceRefused takes the result of a refused request for clusters, and returns that of one for assignments.
func (c *clusterSearch) replaceRefused(ctx context.Context, o xds.Options, tracker *xds.Tracker, refusal error) (*xds.Tracker, error) {
	s := c.server
	s.mayNeedName.Store(s.Focus == "" && !namesAssignments(o.Subscriptions))
	defer s.mayNeedName.Store(false) // the server may lack only this protocol

	b := c.askForAssignments(ctx, ctx, o, lastChance)
	defer b.stop()

	switch failed := b.failure(); {
	case b.isAnswered():
	case failed != nil && !o.Subscriptions.Clusters.Assumed:
		return tracker, refusal
	case failed != nil:
		return tracker, failed
	case b.isEmpty():
		return tracker, s.nothingServed(tracker, b)
	case s.Focus != "": // like any name, it has until the timeout
	case s.Reconnect:
		c.onWait(s.silentNode() + "; " + delivery.NameAssignments)
	default:
		return tracker, s.nothingServed(tracker, b)
	}
	return c.continueWith(b)
}

// replaceEmpty takes the result of a fetch that has brought no cluster, and returns it unless there are assignments.
func (c *clusterSearch) replaceEmpty(ctx context.Context, o xds.Options, tracker *xds.Tracker) (*xds.Tracker, error) {
	if len(tracker.Names()) > 0 { // those of the bootstrap's own clusters
		return tracker, nil
	}

	b := c.askForAssignments(ctx, ctx, o, c.patience(ctx, listAssignmentsAfter))
	defer b.stop()
	if b.isPending() {
		c.server.hasExpiredWait.Store(true)
	}
	if !b.isAnswered() {
		return tracker, nil
	}
	return c.continueWith(b)
}

// replaceIfSilent asks for assignments if no cluster comes, and continues with them unless silence ends soon afterwards. It
// returns that request, if any, when it has ended.
func (c *clusterSearch) replaceIfSilent(ctx, silence context.Context, o xds.Options, stopAsking context.CancelCauseFunc) *standby {
	s := c.server
	if !sleep(silence, listAssignmentsAfter) {
		return nil
	}
	b := c.askForAssignments(ctx, silence, o, lastChance)
	defer b.stop()

	if b.isPending() && c.isSilent() { // nothing else has come either, so the assignments have as long as the clusters
		b.awaitAnswer(silence)
		c.noteAnswer(b)
	}

	grace := lastChance
	if s.IsFirstAttempt || s.Focus != "" {
		grace = minPatience
	}
	grace = max(grace, o.ClusterWait)
	if c.isSilent() {
		grace = c.patience(ctx, grace)
	}

	switch {
	case b.isAnswered():
		if sleep(silence, grace) && c.giveUp() {
			_, _ = c.continueWith(b) // b keeps the result
			stopAsking(nil)          // only now, because some servers fail when a stream ends
		}
	case b.isEmpty() && s.GivesUpOnNames:
		if sleep(silence, c.patience(ctx, lastChance)) {
			stopAsking(context.DeadlineExceeded)
		}
	case s.Focus == "" && sleep(silence, minPatience):
		c.suggestName(b)
	}
	return b
}

// patience is Server.patience for a wait that the request for listeners may follow.
func (c *clusterSearch) patience(ctx context.Context, least time.Duration) time.Duration {
	if c.server.SkipRouting {
		return c.server.patience(ctx, least, 0)
	}
	return c.server.patience(ctx, least, 1)
}

func (c *clusterSearch) isSilent() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state == cdsSilent
}

// noteAnswer records that the server knows the node if it has answered b, even with nothing.
func (c *clusterSearch) noteAnswer(b *standby) {
	if b.isAnswered() || b.isEmpty() {
		c.server.hasAnswered.Store(true)
	}
}

// suggestName asks for a name if the server has answered a request with nothing. Complete silence has its own note.
func (c *clusterSearch) suggestName(b *standby) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if b.isEmpty() || c.state == cdsEmpty {
		c.onWait("the server has listed no cluster or assignment so far; " + delivery.NameAssignments)
	}
}

// giveUp reports whether the clusters are still missing, and if so, ignores them from now on.
func (c *clusterSearch) giveUp() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isGivenUp = c.state != cdsServed
	return c.isGivenUp
}

// continueWith lets a request for assignments replace that for clusters, and returns its result.
func (c *clusterSearch) continueWith(b *standby) (*xds.Tracker, error) {
	l := c.server.Proxy.Subscriptions
	l.Clusters = b.list.Clusters
	l.Assignments = b.list.Assignments

	c.onGiveUp(c.state)
	b.adopt()
	<-b.done
	return b.tracker, b.err
}

// askForAssignments requests the bootstrap's assignments, or else Focus, or else all. It waits for a response no longer than
// waiting lasts. The caller must stop the request.
func (c *clusterSearch) askForAssignments(ctx, waiting context.Context, o xds.Options, patience time.Duration) *standby {
	waiting, onAnswer := context.WithCancel(waiting)
	defer onAnswer()
	l := o.Subscriptions
	request := func(wait time.Duration, entries ...subscription.Entry) *standby {
		o.Subscriptions = l.Clone()
		o.Subscriptions.Clusters = subscription.Entry{}
		o.Subscriptions.Assignments = entries
		b := startStandby(ctx, o, c.ask, c.onEvent, onAnswer)
		b.await(waiting, wait)
		c.noteAnswer(b)
		return b
	}

	switch {
	case namesAssignments(l):
		return request(patience, l.Assignments...)
	case c.server.Focus == "":
		return request(patience, subscription.Assume(""))
	}

	named := request(listAssignmentsAfter, subscription.Assume(c.server.Focus))
	if waiting.Err() != nil || isUnimplemented(named.failure()) {
		return named
	}

	// A snapshot cache in ADS mode withholds a single name, and the list shows what a mistyped one should have been.
	all := request(patience, subscription.Assume(""))
	if all.isAnswered() {
		named.stop()
		return all
	}
	all.stop()
	return named
}

// namesAssignments reports whether a bootstrap says which assignments to request.
func namesAssignments(l *subscription.List) bool {
	return !l.Clusters.Assumed && len(l.Names(l.Assignments)) > 0
}
