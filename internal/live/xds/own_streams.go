package xds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	subs "github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/eds"
)

const (
	// maxOwnStreams stays below the 100 concurrent streams that HTTP/2 servers are advised to allow.
	maxOwnStreams = 96
	// firstTurn is how long a silent stream of a fetch keeps its place while others wait. Each further turn is twice as long.
	firstTurn = time.Second
	noTimeout = 100 * 365 * 24 * time.Hour
)

// ownStreams runs an EDS stream for each cluster that does not use ADS, beside the shared streams. A fetch closes each one when
// it is answered. A watch keeps them open, so the assignments beyond maxOwnStreams share one.
type ownStreams struct {
	o        Options
	fn       func(*Event) error
	cancel   context.CancelFunc // ends all streams, including the shared ones
	slots    chan struct{}
	group    sync.WaitGroup
	finished atomic.Int64                // the streams of a fetch that have ended
	refused  atomic.Pointer[StreamError] // the first status with which the server ended a stream

	mu       sync.Mutex // serializes fn, and guards the fields below
	conn     *grpc.ClientConn
	served   map[string]subs.Entry // by cluster
	streams  map[string]*ownStream // by cluster, or in a fetch by assignment; "" for those beyond the limit
	gate     clusterGate
	isOver   bool
	endError error
}

type ownStream struct {
	entries []subs.Entry
	cancel  context.CancelFunc
}

// watchList runs the streams of the list of subscriptions.
func watchList(parent context.Context, o Options, fn func(*Event) error) error {
	ctx, cancel := context.WithCancel(parent)
	defer cancel()

	s := &ownStreams{o: o, fn: fn, cancel: cancel, slots: make(chan struct{}, maxOwnStreams), streams: map[string]*ownStream{}, gate: newClusterGate(o)}
	s.mu.Lock()
	err := s.update(ctx)
	s.mu.Unlock()

	l := o.Subscriptions
	switch shared := l.On(subs.Shared, l.Assignments); {
	case err != nil:
	case l.Asks(l.Clusters):
		err = watchStreams(ctx, o, nil, func(ev *Event) error { return s.deliver(ctx, ev) })
	case len(shared) > 0:
		err = watchStreams(ctx, o, l.Names(shared), func(ev *Event) error { return s.deliver(ctx, ev) })
	case o.isFetch || len(s.streams) == 0:
		<-ctx.Done()
	default: // no stream is added later
		s.group.Wait()
		if refused := s.refused.Load(); refused != nil && ctx.Err() == nil {
			err = refused
		}
	}

	if ctx.Err() == nil {
		s.end(err)
	}
	s.group.Wait()
	if s.conn != nil {
		_ = s.conn.Close() // it fails only if it is already closed
	}

	if s.isOver {
		return s.endError
	}
	return cmp.Or(err, parent.Err())
}

// end stops all streams. The first error is the result of the watch.
func (s *ownStreams) end(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isOver = true
	s.endError = cmp.Or(s.endError, endOf(err))
	s.cancel()
}

// deliver passes on an event of any stream, and follows the clusters in it.
func (s *ownStreams) deliver(ctx context.Context, ev *Event) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isOver && ev.Kind != Sent && ev.Kind != Note { // the last response is still acknowledged
		return nil
	}

	err := s.fn(ev)
	nack, stop := splitStop(err)
	s.isOver = s.isOver || stop

	hasClusters := ev.Kind == Received && ev.IsCDS()
	if hasClusters && !stop && s.gate.admit(nack) {
		s.applyClusters(ev)
		if failure := s.update(ctx); failure != nil {
			s.endError = endOf(failure)
			return Stop(nack)
		}
	}
	return err
}

func (s *ownStreams) applyClusters(ev *Event) {
	before := s.served
	s.served = map[string]subs.Entry{}
	if ev.IsDelta() {
		maps.Copy(s.served, before)
	}
	for _, c := range ev.Clusters {
		switch {
		case c.Err != nil: // Envoy keeps the version that it has
			s.served[c.Name] = cmp.Or(s.served[c.Name], before[c.Name])
		case c.IsEDS():
			s.served[c.Name], _ = subs.OfCluster(c.Message)
		default:
			delete(s.served, c.Name)
		}
	}
	for _, name := range ev.Removed {
		delete(s.served, name)
	}
}

// wanted returns the subscriptions of each stream that should be open.
func (s *ownStreams) wanted() map[string][]subs.Entry {
	entries := slices.Clone(s.o.Subscriptions.Assignments)
	for _, name := range slices.Sorted(maps.Keys(s.served)) {
		entries = append(entries, s.served[name])
	}
	wanted := map[string][]subs.Entry{}
	for _, e := range s.o.Subscriptions.On(subs.Own, entries) {
		key := cmp.Or(e.Cluster.GetName(), e.Name)
		if s.o.isFetch {
			key = e.Name
		} else if len(wanted) >= maxOwnStreams {
			key = ""
		}
		wanted[key] = append(wanted[key], e)
	}
	return wanted
}

// update opens and closes streams. As in Envoy, a cluster that has changed gets a new one.
func (s *ownStreams) update(ctx context.Context) (err error) {
	wanted := s.wanted()
	if len(wanted) > 0 && s.conn == nil {
		if s.conn, err = s.o.Dial.connect(ctx); err != nil {
			return err
		}
	}
	if wanted[""] != nil && s.streams[""] == nil {
		text := fmt.Sprintf("Envoy opens an EDS stream for each cluster; edsctl opens %d, and one more for all other clusters", maxOwnStreams)
		if err := s.fn(&Event{Kind: Note, Time: s.o.Now(), Text: text}); err != nil {
			return err
		}
	}

	for key, stream := range s.streams {
		if !slices.EqualFunc(stream.entries, wanted[key], func(a, b subs.Entry) bool { return envoyapi.SameContent(a.Cluster, b.Cluster) }) {
			stream.cancel()
			delete(s.streams, key)
		}
	}

	run := s.run
	if s.o.isFetch {
		run = s.runInTurns
	}
	for key, entries := range wanted {
		if s.streams[key] == nil {
			ctx, cancel := context.WithCancel(ctx)
			s.streams[key] = &ownStream{entries, cancel}
			s.group.Go(func() { run(ctx, entries) })
		}
	}
	return nil
}

// runInTurns waits for a free slot. If all are taken by silent streams, it gives up its own and tries again later.
func (s *ownStreams) runInTurns(ctx context.Context, entries []subs.Entry) (isDone bool) {
	for limit := firstTurn; !isDone; limit *= 2 {
		s.slots <- struct{}{}
		turn, cancel := context.WithCancel(ctx)
		s.group.Go(func() { s.endIfStuck(turn, cancel, limit) })
		isDone = ctx.Err() != nil || s.run(turn, entries)
		cancel()
		<-s.slots
	}
	s.finished.Add(1)
	return true
}

func (s *ownStreams) endIfStuck(turn context.Context, cancel context.CancelFunc, limit time.Duration) {
	for turn.Err() == nil {
		before := s.finished.Load()
		select {
		case <-turn.Done():
		case <-time.After(limit):
			if len(s.slots) == cap(s.slots) && s.finished.Load() == before {
				cancel()
			}
		}
	}
}

// run follows one stream, and reports whether it ended before ctx did.
func (s *ownStreams) run(ctx context.Context, entries []subs.Entry) (isDone bool) {
	names := s.o.Subscriptions.Names(entries)
	answers := NewTracker(names)
	endsAll := false
	r := newRunner(s.optionsFor(entries[0]), names, false, func(ev *Event) error {
		if ev.Kind == Closed {
			ev.Names = names
		}
		s.attachClusters(ev, entries)
		nack, stop := splitStop(s.deliver(ctx, ev))
		endsAll = endsAll || stop
		answers.Add(ev)

		isFetched := s.o.isFetch && ev.Kind == Received && answers.Done()
		if stop || isFetched {
			return Stop(nack)
		}
		return nack
	})

	r.conn, r.sharesConn = s.conn, true
	err := r.run(ctx)
	if !endsAll && ctx.Err() != nil {
		return answers.Done()
	}

	s.refused.CompareAndSwap(nil, refusal(err))
	hasFailed := err != nil && refusal(err) == nil
	if endsAll || hasFailed {
		s.end(err)
	}
	return true
}

// refusal returns the status with which a server ended a stream, or nil if the connection or something else failed.
func refusal(err error) *StreamError {
	failed, ok := errors.AsType[*StreamError](err)
	if !ok || failed.unready || failed.Code == codes.Unavailable {
		return nil
	}
	return failed
}

func (s *ownStreams) optionsFor(e subs.Entry) Options {
	o := s.o
	o.Service = ServiceEDS
	o.NodeOnce = e.API().GetSetNodeOnFirstMessageOnly()
	o.Rand = nil // it is not safe for concurrent use
	o.Transport = SotW
	if o.Subscriptions.IsDelta(e, s.o.Transport == Delta) {
		o.Transport = Delta
	}
	if timeout := e.Source.GetInitialFetchTimeout(); timeout != nil {
		o.FetchTimeout = cmp.Or(timeout.AsDuration(), noTimeout)
	}
	return o.withDefaults()
}

// attachClusters gives each assignment of a response the first cluster that uses it.
func (s *ownStreams) attachClusters(ev *Event, entries []subs.Entry) {
	for _, r := range ev.Resources {
		i := slices.IndexFunc(entries, func(e subs.Entry) bool { return e.Name == r.Name })
		if i < 0 || r.Assignment == nil {
			continue
		}
		r.Assignment.Cluster = &eds.Cluster{Message: entries[i].Cluster}
		if !s.o.Subscriptions.IsStatic(entries[i].Cluster.GetName()) {
			r.Assignment.Origin = eds.OriginCDS
		}
	}
}
