package envoylog

import (
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

// Kind is a kind of event.
type Kind uint8

// The kinds of events.
const (
	Rejected Kind = iota + 1
	TimedOut      // the initial fetch
	Closed        // the stream to the control plane
	StartFailed
	Crashed
	Unusable      // a gRPC client has no valid version of a resource
	CheckFailed   // the active health check of a host
	Ejected       // by outlier detection
	Unresolved    // a DNS query failed
	NoRecords     // a DNS name has no address of one family
	NoHealthyHost // for a request or a connection
	Unwatched     // a response of a type that Envoy has no subscription for
	NoVirtualHost // for the target of a gRPC client
	NoAPIListener // the listener of a gRPC client's target is of another kind
	ResolverError // any other error of a gRPC client's xDS resolver
	PollFailed    // a REST request to the control plane

	// These end events of the kinds above.
	accepted
	received
	started
	resolved
	routed
)

// Event stands for all entries that report the same thing.
type Event struct {
	Kind    Kind
	GRPC    bool   // it is from a gRPC client, and not from Envoy
	Type    string // "CDS", "EDS" and so on; empty if the entry does not say
	Name    string // of a resource, a host or in DNS; empty if the entry does not say
	Cluster string // of a host
	Detail  string // the reason, without the configuration that it quotes
	Status  int    // the gRPC status of a closed stream, or the HTTP status of a health check; -1 if it is not known

	// Source names the pod or container, if the log merges several.
	Source string

	Period
	Count int
	// Recovered is an entry after Last that shows the opposite, such as an accepted update.
	Recovered Place
	// Old is set if the log goes on for longer than Recent after Last.
	Old bool

	delta       bool      // a later update need not contain the rejected resource
	nextRequest time.Time // the first in the access log after Last
	waiting     bool      // for that request
}

// IsFlood reports whether the event is repeated too often to be the odd response that crosses an unsubscription.
func (e *Event) IsFlood() bool {
	const many = 20
	return e.Count >= many && e.Last.Time.Sub(e.First.Time).Abs() <= time.Duration(e.Count)*time.Second
}

// subject is what an entry must be about to end an event.
type subject struct {
	kind     Kind
	of, name string
}

func (e *Event) subject() subject {
	switch e.Kind {
	case Rejected, TimedOut, PollFailed:
		// In Envoy, each assignment, route configuration and secret has a subscription of its own, which the log does not name.
		isWildcard := e.Type == "CDS" || e.Type == "LDS"
		updatesWholeType := isWildcard && !e.delta
		if !e.GRPC && !updatesWholeType {
			return subject{}
		}
		return subject{kind: Rejected, of: e.Type}
	case Crashed:
		return subject{kind: StartFailed}
	case Closed:
		return subject{kind: Closed}
	}
	return subject{e.Kind, e.Type + e.Cluster, e.Name}
}

type eventKey struct {
	kind                      Kind
	of, name, cluster, detail string
	status                    int
}

type eventIndex struct {
	events     map[eventKey]*Event
	failures   map[subject]Place // the last of each
	recoveries map[subject]Place
	routedTo   map[string]string // by thread, the cluster of the request for which it is choosing a host
	entries    Period
	undated    []*Event // those that wait for a request
}

func newEventIndex() eventIndex {
	return eventIndex{
		events: map[eventKey]*Event{}, failures: map[subject]Place{}, recoveries: map[subject]Place{}, routedTo: map[string]string{},
	}
}

func (r *reader) addEntry(e *entry) {
	if !e.Time.IsZero() {
		r.entries.Extend(e.Place)
	}
	if e.pattern == nil {
		if first, _, _ := strings.Cut(e.text, "\n"); e.serious && !texts().harmless.MatchString(first) {
			r.Unknown.add(e.Line)
		}
		return
	}

	event := e.event()
	switch event.Kind {
	case accepted:
		r.addRecovery(e.Place, subject{kind: Rejected, of: event.Type})
		r.addRecovery(e.Place, subject{kind: Closed})
		r.addRecovery(e.Place, subject{kind: StartFailed})
	case received:
		r.addRecovery(e.Place, subject{Unusable, event.Type, event.Name})
	case started:
		r.addRecovery(e.Place, subject{kind: StartFailed})
	case resolved:
		r.addRecovery(e.Place, subject{kind: Unresolved, name: event.Name})
	case routed:
		r.route(e, event.Cluster)
	case NoHealthyHost:
		event.Cluster = r.routedTo[e.thread]
		delete(r.routedTo, e.thread)
		r.addEvent(e.Place, event)
	default:
		r.addResource(e, event.Detail)
		r.addEvent(e.Place, event)
	}
}

// route notes that a thread begins to choose a host of a cluster, or has chosen one if cluster is empty.
func (r *reader) route(e *entry, cluster string) {
	if chosen := r.routedTo[e.thread]; chosen != "" && cluster == "" {
		r.addRecovery(e.Place, subject{kind: NoHealthyHost, of: chosen})
	}
	delete(r.routedTo, e.thread)
	if cluster != "" && len(r.routedTo) < maxDistinct {
		r.routedTo[e.thread] = cluster
	}
}

// event returns what an entry with a pattern says.
func (e *entry) event() Event {
	value := func(group string) string {
		text, _ := e.group(group)
		return text
	}
	event := Event{
		Kind: e.pattern.kind, GRPC: e.pattern.grpc, Type: typeOf(value("type")), Name: value("name"), Cluster: value("cluster"),
		Status: statusOf(value("status")), delta: strings.HasPrefix(e.text[e.match[0]:], "delta config"),
	}
	_, event.Detail = e.group("detail")
	if strings.Contains(event.Detail, "thread=") {
		event.Detail = texts().thread.ReplaceAllString(event.Detail, "")
	}
	switch event.Kind {
	case Rejected:
	case StartFailed: // newer versions name the configuration after the reason, and may quote all of it
		event.Detail, _, _ = strings.Cut(event.Detail, "` initializing config")
	case Unresolved:
		event.Detail, _, _ = strings.Cut(event.Detail, `"`)
	default:
		event.Detail, _, _ = strings.Cut(event.Detail, "\n")
	}
	return event
}

func (r *reader) addEvent(at Place, event Event) {
	event.Detail = strings.TrimSpace(event.Detail)
	if event.Detail != "" {
		event.Detail = admindump.Reason(texts().nested.ReplaceAllString(event.Detail, ""))
	}
	for _, text := range []*string{&event.Type, &event.Name, &event.Cluster, &event.Detail} {
		*text = strings.Clone(*text) // to free the entry
	}

	key := eventKey{event.Kind, event.Type, event.Name, event.Cluster, event.Detail, event.Status}
	if event.Kind == Unresolved || event.Kind == Unusable { // two entries report each, and only one has the reason
		key.detail = ""
	}
	if r.events[key] == nil && len(r.Events) >= maxDistinct {
		r.Merged.add(at.Line)
		key = eventKey{kind: event.Kind, of: event.Type}
	}
	known := r.events[key]
	if known == nil {
		known = &event
		r.events[key] = known
		r.Events = append(r.Events, known)
		r.ownEvents = append(r.ownEvents, known)
	}

	if event.Detail != "" {
		known.Detail = event.Detail
	}
	known.Count++
	known.Extend(at)

	known.nextRequest = time.Time{}
	if s := known.subject(); r.failures[s].before(at) {
		r.failures[s] = at
	}
	if !known.waiting {
		known.waiting = true
		r.undated = append(r.undated, known)
	}
}

// addRecovery keeps the first entry that follows the last failure or, if there is none yet, the latest.
func (r *reader) addRecovery(at Place, s subject) {
	last, known := r.recoveries[s]
	if failure, failed := r.failures[s]; failed && known && failure.before(last) {
		return
	}

	isLater := known && last.before(at)
	fitsAsNew := !known && len(r.recoveries) < maxDistinct
	if isLater || fitsAsNew {
		r.recoveries[subject{s.kind, strings.Clone(s.of), strings.Clone(s.name)}] = at
	}
}

// dateEvents places the latest events on the clock of the access log, whose time zone may differ from that of the entries.
func (r *reader) dateEvents(request time.Time) {
	for _, e := range r.undated {
		e.nextRequest = request
		e.waiting = false
	}
	r.undated = r.undated[:0]
}

func (r *reader) concludeEvents() {
	newestFirst := r.entries.Last.Line < r.entries.First.Line
	isOld := func(t, end time.Time) bool { return !t.IsZero() && end.Sub(t) > Recent }
	for _, e := range r.ownEvents {
		recovery, ok := r.recoveries[e.subject()]
		later := e.Last.before(recovery)
		if newestFirst && recovery.Time.Equal(e.Last.Time) {
			later = !later
		}
		if ok && later {
			e.Recovered = recovery
		}

		oldAmongEntries := isOld(e.Last.Time, r.entries.Last.Time)
		oldAmongRequests := !newestFirst && isOld(e.nextRequest, r.end)
		e.Old = oldAmongEntries || oldAmongRequests
	}
	r.concludeHealthChecks()
}
