package xds

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	subs "github.com/edsctl/edsctl/internal/model/subscription"
)

// runner owns a session and its streams.
type runner struct {
	o       Options
	conn    *grpc.ClientConn // nil between a failure of the connection and the next attempt
	session *session
	links   map[string]*link     // by type URL; nil: waiting for the next attempt
	retry   map[string]time.Time // by method, when to try again
	backoff map[string]*backoff  // by method
	nacks   map[string]*nacks    // by type URL
	heard   bool                 // a response came: Unimplemented is no reason for the other service any more
	leds    map[string]bool      // names of which it was told that LEDS is not followed
	inbox   chan incoming
	fn      func(*Event) error

	ads            bool // assignments come over ADS
	looksUpOverADS bool // only the clusters of named assignments do
	sharesConn     bool // conn belongs to the caller

	deferred  []incoming     // assignments that wait for their clusters
	releaseAt time.Time      // when they stop waiting
	waited    bool           // later assignments do not wait again
	dropped   *clusterLookup // the lookup that was given up, if any

	silence   <-chan time.Time // ends the wait for EDS before clusters are requested over ADS; may be nil
	wasSilent bool             // it has fired
	inquiry   inquiry
	inquiries sync.WaitGroup
}

func newRunner(o Options, names []string, ads bool, fn func(*Event) error) *runner {
	sharesStream := ads && o.Subscriptions.Stream(o.Subscriptions.Clusters) != subs.Own
	return &runner{
		o: o, ads: ads, session: newSession(o, names, sharesStream), links: map[string]*link{}, retry: map[string]time.Time{},
		backoff: map[string]*backoff{}, nacks: map[string]*nacks{}, leds: map[string]bool{}, inbox: make(chan incoming), fn: fn,
	}
}

// method is a full gRPC method, with the type URLs that travel on its stream.
type method struct {
	name  string
	types []string
}

// methods are those to open, in order.
func (r *runner) methods() []method {
	n := namesOf(r.o.TransportVersion)
	kind := "Stream"
	if r.session.delta {
		kind = "Delta"
	}
	types := []string{r.session.edsURL}
	if r.session.cds != nil {
		types = []string{r.session.cdsURL, r.session.edsURL}
	}
	assignments := "/" + n.edsService + "/" + kind + "Endpoints"
	aggregated := "/" + n.adsService + "/" + kind + "AggregatedResources"
	if r.ads {
		assignments = aggregated
	}
	if r.session.ads {
		return []method{{assignments, types}}
	}
	var out []method
	switch {
	case r.session.cds == nil:
	case !r.looksUpOverADS:
		out = append(out, method{"/" + n.cdsService + "/" + kind + "Clusters", []string{r.session.cdsURL}})
	case r.waited || len(r.deferred) > 0 || r.wasSilent: // not at once, because a server without EDS gets one ADS stream for both
		out = append(out, method{aggregated, []string{r.session.cdsURL}})
	}
	if r.session.follow && !r.session.warm.begun && !r.o.Subscriptions.OneStream {
		return out // every cluster may have its own stream
	}
	return append(out, method{assignments, []string{r.session.edsURL}})
}

func (r *runner) run(ctx context.Context) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		for _, l := range r.links {
			<-l.done
		}
		r.inquiries.Wait()
		r.disconnect()
		r.o.Dial.contact().AwaitsClusters.Store(false)
	}()
	for ctx.Err() == nil {
		if err := r.reopen(ctx); err != nil {
			return endOf(err)
		}
		r.inquire(ctx)

		timer := time.NewTimer(r.wait())
		select {
		case <-ctx.Done():
		case <-timer.C:
			err = r.tick(ctx)
		case in := <-r.inbox:
			err = r.take(ctx, in)
		case <-r.silence:
			r.wasSilent = true
		case <-r.inquiry.confirmed:
			err = r.addNames(ctx)
		}
		timer.Stop()
		if err != nil {
			return r.end(err)
		}
	}

	if err := r.takeUnread(ctx); err != nil {
		return endOf(err)
	}
	if err := r.release(ctx); err != nil {
		return endOf(err)
	}
	return r.over(ctx)
}

func (r *runner) take(ctx context.Context, in incoming) error {
	switch {
	case in.err != nil && ctx.Err() != nil: // the stream ends with its context
		return nil
	case r.session.lookup.pending():
		return r.awaitClusters(ctx, in)
	}
	return r.handle(ctx, in)
}

// takeUnread handles the responses that arrived before the deadline, while the runner was busy with an earlier one.
func (r *runner) takeUnread(ctx context.Context) error {
	if !errors.Is(errors.Join(ctx.Err(), context.Cause(ctx)), context.DeadlineExceeded) {
		return nil
	}

	for _, l := range r.uniqueLinks() {
		<-l.done
		for _, resp := range l.unread {
			if err := r.take(ctx, incoming{link: l, resp: resp}); err != nil {
				return err
			}
		}
	}
	return nil
}

// over is the end by the context. At a deadline it is said how far the connection had come, when it was never there.
func (r *runner) over(ctx context.Context) error {
	if r.conn == nil || r.heard || !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return ctx.Err()
	}
	for _, l := range r.uniqueLinks() {
		failed := r.o.Dial.progress.unready(l.method)
		if failed == nil {
			continue
		}
		if err := r.fn(&Event{Kind: Closed, Time: r.o.Now(), Stream: l.id, Method: l.method, Err: failed, Retry: -1}); err != nil {
			return endOf(err)
		}
	}
	return ctx.Err()
}

// closeGrace bounds the wait for a server to end its side of a stream, so that what was queued has left by then.
const closeGrace = 250 * time.Millisecond

// end closes the streams in good manners: what is queued is still sent.
func (r *runner) end(err error) error {
	cause, stop := splitStop(err)
	if !stop {
		return err
	}
	for _, l := range r.uniqueLinks() {
		close(l.outbox)
	}
	grace := time.NewTimer(closeGrace)
	defer grace.Stop()
	for _, l := range r.uniqueLinks() {
		for open := true; open; {
			select {
			case in := <-r.inbox:
				open = in.link != l || in.err == nil
			case <-l.done:
				open = false
			case <-grace.C:
				return cause
			}
		}
	}
	return cause
}

// uniqueLinks are the open streams in the order of methods.
func (r *runner) uniqueLinks() []*link {
	var out []*link
	for _, m := range r.methods() {
		if l := r.links[m.types[0]]; l != nil {
			out = append(out, l)
		}
	}
	return out
}

// wait is the time until the clock has something to do.
func (r *runner) wait() time.Duration {
	next := r.session.deadline()
	for _, m := range r.methods() {
		if at := r.retry[m.name]; r.links[m.types[0]] == nil && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	for _, l := range r.uniqueLinks() {
		if !l.checkAt.IsZero() && (next.IsZero() || l.checkAt.Before(next)) {
			next = l.checkAt
		}
	}
	for _, n := range r.nacks {
		if n.held != nil && (next.IsZero() || n.at.Before(next)) {
			next = n.at
		}
	}
	if len(r.deferred) > 0 && (next.IsZero() || r.releaseAt.Before(next)) {
		next = r.releaseAt
	}
	if next.IsZero() {
		return time.Hour
	}
	return max(next.Sub(r.o.Now()), 0)
}

// reopen starts the streams whose time has come.
func (r *runner) reopen(ctx context.Context) error {
	if r.mustLeaveADS() {
		r.leaveADS()
	}
	if l := r.links[r.session.edsURL]; l != nil && r.session.needsNewStream {
		r.endLink(l)
	}
	r.session.needsNewStream = false

	for _, m := range r.methods() {
		if r.links[m.types[0]] != nil || r.o.Now().Before(r.retry[m.name]) {
			continue
		}
		if r.conn == nil {
			conn, err := r.o.Dial.connect(ctx)
			if err != nil {
				return err
			}
			r.conn = conn
		}
		if r.backoff[m.name] == nil {
			r.backoff[m.name] = &backoff{rand: r.o.Rand}
		}
		l := &link{id: int(r.o.opened.Add(1)), method: m.name, types: m.types}
		if !r.retry[m.name].IsZero() {
			l.checkAt = r.o.Now().Add(resumeCheck)
		}
		if err := openLink(ctx, r.conn, &r.o.Dial, l, r.session.delta, r.inbox); err != nil {
			return err
		}
		for _, url := range m.types {
			r.links[url] = l
		}
		if err := r.fn(&Event{Kind: Opened, Time: r.o.Now(), Stream: l.id, Method: m.name}); err != nil {
			return err
		}
		r.session.opened(m.types...)
		if err := r.sendAll(ctx); err != nil {
			return err
		}
	}
	return nil
}

// sendAll passes the session's requests to their streams. Those of a stream that is down are dropped: the session says
// them again when it is opened.
func (r *runner) sendAll(ctx context.Context) error {
	for _, out := range r.session.drain() {
		held, err := r.holdBack(out, r.o.Now())
		if err != nil {
			return err
		}
		if held {
			continue
		}
		if err := r.send(ctx, out); err != nil {
			return err
		}
	}
	return nil
}

func (r *runner) send(ctx context.Context, out outgoing) error {
	l := r.links[out.typeURL]
	if l == nil || ctx.Err() != nil {
		return nil
	}
	select {
	case l.outbox <- out.msg:
	case <-l.done:
		return nil
	case <-ctx.Done():
		return nil
	}
	return r.fn(sentEvent(out, l.id, r.o.Now()))
}

func (r *runner) tick(ctx context.Context) error {
	now := r.o.Now()
	if len(r.deferred) > 0 && !now.Before(r.releaseAt) {
		r.o.Dial.contact().IgnoresClusters.Store(true)
		if err := r.release(ctx); err != nil {
			return err
		}
	}
	expired, stalled := r.session.tick(now)
	for _, ev := range []*Event{{Kind: Expired, Time: now, Names: expired}, {Kind: Stalled, Time: now, Names: stalled}} {
		if len(ev.Names) == 0 {
			continue
		}
		if err := r.fn(ev); err != nil {
			return err
		}
	}
	if err := r.reportResumed(now); err != nil {
		return err
	}
	if err := r.sendHeld(ctx, now); err != nil {
		return err
	}
	return r.sendAll(ctx)
}

// resumeCheck is how long a new stream must stay open to show that the server has accepted it.
const resumeCheck = 500 * time.Millisecond

// reportResumed reports the new streams that have stayed open. A server sends nothing on them if the client is up to date.
func (r *runner) reportResumed(now time.Time) error {
	for _, l := range r.uniqueLinks() {
		switch {
		case l.checkAt.IsZero() || now.Before(l.checkAt):
		case l.wasOpen:
			l.checkAt = time.Time{}
			if err := r.fn(&Event{Kind: Resumed, Time: now, Stream: l.id, Method: l.method}); err != nil {
				return err
			}
		default:
			l.wasOpen = l.isOpen.Load()
			l.checkAt = now.Add(resumeCheck)
		}
	}
	return nil
}

func (r *runner) handle(ctx context.Context, in incoming) error {
	now := r.o.Now()
	if in.err != nil {
		if ctx.Err() != nil {
			return ctx.Err() // the stream ends with its context
		}
		return r.closed(in, now)
	}
	r.heard = r.heard || r.session.lookup == nil || in.resp.typeURL != r.session.cdsURL
	r.backoff[in.link.method].reset()
	ev := &Event{Time: now, Stream: in.link.id, Method: in.link.method}
	stop, ok := r.session.receive(in.resp, now, ev, r.fn)
	if !ok {
		text := fmt.Sprintf("ignored a response of type %q, which was not requested", strings.TrimPrefix(in.resp.typeURL, typePrefix))
		return r.fn(&Event{Kind: Note, Time: now, Stream: in.link.id, Text: text, Ignored: true, TypeURL: in.resp.typeURL})
	}
	if err := r.sendAll(ctx); err != nil {
		return err
	}
	if err := r.noteLEDS(ev); err != nil {
		return err
	}
	if stop {
		return Stop(nil)
	}
	return nil
}

// noteLEDS tells once of each assignment with localities whose endpoints come by LEDS: they are not asked for.
func (r *runner) noteLEDS(ev *Event) error {
	for i := range ev.Resources {
		res := &ev.Resources[i]
		if res.Assignment == nil || !res.Asked || r.leds[res.Name] {
			continue
		}
		for _, group := range res.Assignment.Assignment.GetEndpoints() {
			collection := group.GetLedsClusterLocalityConfig().GetLedsCollectionName()
			if collection == "" {
				continue
			}
			r.leds[res.Name] = true
			text := fmt.Sprintf("%q has a locality whose endpoints come from the LEDS collection %q: edsctl does not fetch LEDS", res.Name, collection)
			if err := r.fn(&Event{Kind: Note, Time: ev.Time, Stream: ev.Stream, Text: text}); err != nil {
				return err
			}
			break
		}
	}
	return nil
}

// disconnect closes the connection, unless it is shared.
func (r *runner) disconnect() {
	if r.conn != nil && !r.sharesConn {
		_ = r.conn.Close()
		r.conn = nil
	}
}

// closed is the end of a stream: the last word without Reconnect, else the begin of a wait.
func (r *runner) closed(in incoming, now time.Time) error {
	r.endLink(in.link)
	r.restoreLookup()
	if len(r.links) == 0 && status.Code(in.err) == codes.Unavailable {
		r.disconnect() // gRPC would reconnect in its own time; the next attempt is made in Envoy's
	}
	cause := streamError(in.link.method, in.err)
	var failed *StreamError
	hopeless := errors.As(cause, &failed) && failed.Code == codes.Unimplemented && !r.heard && r.o.Service == ServiceAuto
	ev := &Event{Kind: Closed, Time: now, Stream: in.link.id, Method: in.link.method, Err: cause, Retry: -1}
	if r.o.Reconnect && !hopeless {
		ev.Retry = r.backoff[in.link.method].next()
		r.retry[in.link.method] = now.Add(ev.Retry)
	}
	if err := r.fn(ev); err != nil {
		return err
	}
	if ev.Retry >= 0 {
		return nil
	}
	if cause == nil {
		return &StreamError{Method: in.link.method, Code: codes.OK}
	}
	return cause
}
