package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// A server has grace to send what is missing before it is reported, or lastGrace if the watch ends first.
const (
	grace     = 5 * time.Second
	lastGrace = time.Second
)

// Tick is the kind of an event that says only that time has passed. A recording needs one to show what a timer did after
// the last message.
const Tick xds.Kind = "tick"

// run is what is known about one server during one watch.
type run struct {
	tracker   *xds.Tracker
	exchanges map[exchangeKey]*exchange
	latest    map[string]*exchange             // by type, that of the last response; it outlives its stream
	versions  map[string]map[string][]labelled // by type URL; see exchange
	open      map[string]bool                  // the methods that have a stream
	node      *corev3.Node                     // of the requests
	streaming bool
	lastLost  int // the newest stream that has ended, apart from those that edsctl has replaced
	warned    map[timerKey]bool
	timers    map[timerKey]timer
	next      time.Time // no timer is due earlier
	now       time.Time

	areNamesOverdue bool // the server has had time to send the named assignments
}

type timerKey struct {
	code    Code
	subject string
}

type timer struct {
	from, due time.Time
	exact     bool   // it is the client's own timer, so it never fires early
	name      string // of the assignment whose arrival stops it
	fire      func(Event)
}

func (w *Watcher) current() *run {
	if w.run == nil {
		w.run = &run{
			tracker: xds.NewTracker(w.Names), exchanges: map[exchangeKey]*exchange{}, latest: map[string]*exchange{},
			warned: map[timerKey]bool{}, timers: map[timerKey]timer{}, versions: map[string]map[string][]labelled{}, open: map[string]bool{},
		}
	}
	return w.run
}

// warnOnce emits a warning unless this run has had one with the same code and subject.
func (w *Watcher) warnOnce(ev *xds.Event, code Code, subject, name, text string) {
	if key, r := (timerKey{code, subject}), w.current(); !r.warned[key] {
		r.warned[key] = true
		w.Emit(Event{Kind: Warning, Code: code, Time: ev.Time, Name: name, Version: ev.Version, Text: text})
	}
}

func (w *Watcher) setTimer(key timerKey, t timer) {
	if r := w.current(); t.name == "" || w.Checker.shows(t.name) {
		r.timers[key] = t
		if t.due.Before(r.next) || len(r.timers) == 1 {
			r.next = t.due
		}
	}
}

// advance fires the timers that are due, and reports whether there were any. At the end of a watch, that includes those
// which have waited for lastGrace.
func (w *Watcher) advance(now time.Time, end bool) (fired bool) {
	r := w.current()
	r.now = now
	if !end && now.Before(r.next) {
		return false
	}

	var due []timerKey
	r.next = now.Add(time.Hour)
	for key, t := range r.timers {
		firesEarly := end && !t.exact && now.Sub(t.from) >= lastGrace
		if firesEarly || !now.Before(t.due) {
			due = append(due, key)
		} else if t.due.Before(r.next) {
			r.next = t.due
		}
	}

	slices.SortFunc(due, func(a, b timerKey) int {
		return cmp.Or(r.timers[a].due.Compare(r.timers[b].due), cmp.Compare(a.subject, b.subject))
	})
	for _, key := range due {
		t := r.timers[key]
		delete(r.timers, key)
		if t.due.After(now) {
			t.due = now
		}
		t.fire(Event{Code: key.code, Time: t.due, Name: t.name})
	}
	return len(due) > 0
}

// Finish ends a run of a recording at its last event, and reports what is still missing.
func (w *Watcher) Finish() {
	w.advance(w.current().now, true)
}

// Follow runs a subscription, which passes its events to its argument, and the timers beside it. handle must call Handle.
// It is never called concurrently, and also gets a Tick whenever a timer has fired.
func (w *Watcher) Follow(subscribe func(func(*xds.Event) error) error, handle func(*xds.Event) error) error {
	var mu sync.Mutex
	tick := func(end bool) {
		mu.Lock()
		defer mu.Unlock()
		if now := time.Now(); w.advance(now, end) {
			_ = handle(&xds.Event{Kind: Tick, Time: now}) // only a response can be refused
		}
	}

	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		for ticks := time.Tick(100 * time.Millisecond); ; {
			select {
			case <-ticks:
				tick(false)
			case <-done:
				return
			}
		}
	})

	err := subscribe(func(ev *xds.Event) error {
		mu.Lock()
		defer mu.Unlock()
		return handle(ev)
	})
	close(done)
	wg.Wait()
	tick(true)
	return err
}

// restartExpiry does what Envoy does with endpoint_stale_after whenever it accepts an assignment, changed or not.
func (w *Watcher) restartExpiry(ev *xds.Event, r *xds.Resource) {
	key := timerKey{CodeStaleAfter, r.Name}
	delete(w.current().timers, key)
	policy := r.Assignment.Assignment.GetPolicy()
	limit := policy.GetEndpointStaleAfter().AsDuration().Truncate(time.Millisecond)
	if limit <= 0 {
		return
	}
	resource, version := w.Checker.pair(r.Assignment), r.Version
	w.setTimer(key, timer{due: ev.Time.Add(limit), exact: true, name: r.Name, fire: func(out Event) {
		out.Kind, out.Version = Expired, version
		out.Text = fmt.Sprintf("no update within its endpoint_stale_after of %s; Envoy removes every endpoint", limit)
		if c := resource.Cluster; c != nil && len(c.Message.GetHealthChecks()) > 0 && !c.Message.GetIgnoreHealthOnHostRemoval() {
			out.Text += " as soon as it fails a health check"
		} else if s := w.states[out.Name]; s != nil {
			// The next assignment is then shown as a change, even if it is the same as the last.
			s.accepted = w.Checker.withoutEndpoints(resource)
		}
		w.Emit(out)
	}})
}

// suspect starts a timer after a response that the client has no use for. If assignments are still missing when it fires,
// that response is the likely cause.
func (w *Watcher) suspect(ev *xds.Event, code Code, cause string) {
	r, key := w.current(), timerKey{code, ""}
	if _, running := r.timers[key]; running || r.warned[key] {
		return
	}
	w.setTimer(key, timer{from: ev.Time, due: ev.Time.Add(grace), fire: func(out Event) {
		missing := slices.DeleteFunc(r.tracker.Unanswered(), func(name string) bool { return !w.Checker.shows(name) })
		what := "no assignment has arrived for " + phrase.QuotedList(missing, phrase.Many)
		if len(w.Names) == 0 && r.tracker.CDSResponses == 0 {
			what = "no clusters have arrived"
		} else if len(missing) == 0 {
			return
		}
		w.warnOnce(&xds.Event{Time: out.Time}, code, "", "", what+": "+cause)
	}})
}

// checkDelivery looks for responses with the wrong type or the wrong names.
func (w *Watcher) checkDelivery(ev *xds.Event) {
	if ev.Ignored && !w.current().requested(ev.TypeURL) {
		const prefix = "type.googleapis.com/"
		name, prefixed := strings.CutPrefix(ev.TypeURL, prefix)
		cause := fmt.Sprintf("the server responded with the type_url %q, which a client ignores", name)
		if !prefixed && name != "" {
			cause += fmt.Sprintf(" because it does not start with %q", prefix)
		}
		w.suspect(ev, CodeWrongType, cause)
	}
	var others []string
	for _, r := range ev.Resources {
		if !r.Asked {
			others = append(others, r.Name)
		}
	}
	if len(others) > 0 {
		w.suspect(ev, CodeWrongName, fmt.Sprintf("the server sent %s instead; cluster_name must equal the cluster's service_name or, without one, its name", phrase.QuotedList(others, phrase.Many)))
	}
}

// requested reports whether a type is the assignment type that goes with the requested clusters. A client ignores that
// too until it has an EDS cluster.
func (r *run) requested(typeURL string) bool {
	return slices.ContainsFunc(xds.ResourceVersions, func(v xds.Version) bool {
		return xds.AssignmentURL(v) == typeURL && r.versions[xds.ClusterURL(v)] != nil
	})
}
