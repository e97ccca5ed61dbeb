package monitor

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Watcher turns the protocol events of a subscription into changes of what the client holds.
type Watcher struct {
	Checker       *Checker
	Emit          func(Event)
	Names         []string               // the subscribed names; empty if they come from CDS
	Subscriptions *subscription.List     // nil unless a server is watched
	Until         []*assertion.Assertion // the watch is done when these hold for every assignment
	MaxUpdates    int                    // the watch is done after this many updates, including reverts; 0 for no limit
	Replayed      bool                   // the events come from a recording, which does not say whether a reconnect followed
	Preset        string                 // the value of --as
	Transport     xds.Transport          // empty if it is not known
	IsGRPCNode    bool                   // Names are meant as targets, so none stands for a cluster
	SparesClient  bool                   // Poll waits longer than its interval if reading the client is slow
	// OnSlowPace, if set, is told once that a client is read much less often than the interval says.
	OnSlowPace func(reading, pause time.Duration)
	// OnUnansweredEnd, if set, is told if the watch ends during a reading that is overdue.
	OnUnansweredEnd func(waited time.Duration)

	// SelectWarnings, if set, picks the findings that get an event of their own when their rule begins to apply.
	SelectWarnings func(*validate.Report) []*diag.Finding

	states      map[string]*state
	clusters    clusterLog
	warnings    warningLog
	run         *run
	proxy       proxyState
	reading     *source.Snapshot           // the latest of a running client, or nil
	copies      map[string][]*eds.Resource // of a running client: each assignment as its clusters after the first have it
	seen        assertion.Scope            // every awaited version, so that Until can wait for an endpoint to be removed
	skipsInline bool                       // Until ignores a cluster, because it has no EDS and was not named
	updates     int
	polled      bool             // the events come from a running client, which has accepted whatever it holds
	outage      map[failure]bool // the reasons that were reported since the connection was lost; nil while it is up
}

// state is what is known about one name.
type state struct {
	accepted *version      // the latest version that the client accepted, or nil
	version  string        // of accepted
	rejected *eds.Resource // the latest version, if the client rejected it or may have
	broken   *string       // the bytes of the latest version, if they could not be decoded
	// stranded is the latest version, if Envoy lacks its cluster because it has rejected the CDS response.
	stranded *xds.Resource
	inDoubt  bool // Envoy may have applied a version after the accepted one
	removed  bool // the server has removed the assignment, and Envoy keeps its hosts
	reported bool
	stream   int // the newest on which a version was accepted

	wasAccepted bool             // some version was, perhaps for a cluster that is gone
	isLost      bool             // a cluster that uses the name has no hosts, so the next version is compared with none
	isUnused    bool             // the last cluster that used the name is gone, or asks for another
	due         map[int][]string // by stream, the versions that only other streams have brought
}

func (s *state) hasEndpoints() bool { return s.accepted != nil && s.accepted.endpoints() > 0 }

func (w *Watcher) state(name string) *state {
	if w.states == nil {
		w.states = map[string]*state{}
	}
	if w.states[name] == nil {
		w.states[name] = &state{}
	}
	return w.states[name]
}

// Resubscribe starts a new run. The assignments are kept, so that changes between runs show.
func (w *Watcher) Resubscribe(names []string) {
	w.Finish()
	w.run = nil
	w.Names, w.clusters = names, clusterLog{}
	w.Checker.clusters = checkedClusters{}
	for _, s := range w.states {
		s.stream, s.due, s.isUnused = 0, nil, false
	}
}

// Handle takes one event. It reports whether the watch is done, and why the client would reject a response.
func (w *Watcher) Handle(ev *xds.Event) (done bool, nack error) {
	w.advance(ev.Time, false)
	before := w.held()
	nack = w.Checker.Event(ev)
	w.current().tracker.Add(ev)

	switch ev.Kind {
	case xds.Sent:
		if w.Transport == xds.REST || w.Transport == xds.Unary { // the search may have tried streams first
			w.run.streaming = false
		}
		x := w.exchange(ev)
		x.answer, x.answeredAt = ev.Ack, ev.Time
		w.awaitResponse(ev)
		w.awaitStaticNames(ev)
	case xds.Note:
		w.checkDelivery(ev)
	case xds.Received:
		if ev.IsCDS() {
			w.receivedClusters(ev, before)
		} else if w.receivedAssignments(ev); nack != nil || ev.Refused != nil {
			w.rejectOverADS(ev)
		}
		w.reportWarnings(ev)
		w.checkServer(ev, before)
		return w.exhausted() || w.untilHolds(), nack
	case xds.Opened:
		w.run.streaming = true
		if !w.run.open[ev.Method] { // each cluster may have a stream
			w.run.open[ev.Method] = true
			w.Emit(Event{Kind: Connecting, Time: ev.Time, Text: ev.Method})
		}
	case xds.Resumed:
		w.reportConnected(ev)
	case xds.Closed:
		delete(w.run.open, ev.Method)
		maps.DeleteFunc(w.run.exchanges, func(key exchangeKey, _ *exchange) bool { return key.stream == ev.Stream })
		delete(w.run.timers, timerKey{CodeNoResponse, ""})
		if triesOtherService(ev) {
			break
		}
		w.run.lastLost = max(w.run.lastLost, ev.Stream)
		w.reportDisconnected(ev)
	case xds.Expired:
		w.emitEach(ev, Expired, ev.Names, "its TTL expired")
	case xds.Stalled:
		for _, name := range ev.Names {
			w.timeOut(ev, name)
		}
		w.reportWarnings(ev)
		return w.untilHolds(), nil
	}
	return false, nil
}

// triesOtherService reports whether a stream ended only because edsctl had guessed the wrong service.
func triesOtherService(ev *xds.Event) bool {
	failed, ok := errors.AsType[*xds.StreamError](ev.Err)
	return ok && failed.Code == codes.Unimplemented && ev.Retry < 0
}

// checkServer looks for faults that no single resource shows.
func (w *Watcher) checkServer(ev *xds.Event, before clusterSet) {
	if w.polled {
		return
	}
	w.checkHabits(ev)
	w.awaitNames(ev)
	if !ev.IsCDS() {
		w.checkDelivery(ev)
	} else if w.Checker.Client == diag.Envoy && !w.Checker.clusters.isRejected() {
		w.checkRebuilds(ev, before)
	}
}

func (w *Watcher) holds(name string) bool {
	s := w.states[name]
	return s != nil && s.accepted != nil && !s.isLost && !s.isUnused
}

// keepsNothing reports whether a cluster is left without hosts unless the client accepts the current version of an assignment.
func (w *Watcher) keepsNothing(name string) bool {
	return w.state(name).isLost || slices.ContainsFunc(w.held().users[name], w.isAtRisk)
}

func (w *Watcher) emitEach(ev *xds.Event, kind Kind, names []string, text string) {
	for _, name := range names {
		if w.Checker.shows(name) {
			w.Emit(Event{Kind: kind, Time: ev.Time, Name: name, Version: ev.Version, Text: text})
		}
	}
}

func (w *Watcher) exhausted() bool { return w.MaxUpdates > 0 && w.updates >= w.MaxUpdates }

func (w *Watcher) receivedAssignments(ev *xds.Event) {
	w.reportConnected(ev)
	for i := range ev.Resources {
		r := &ev.Resources[i]
		if !r.Asked || r.Passed || r.Heartbeat || !w.Checker.shows(r.Name) || w.isOvertaken(ev, r) {
			continue
		}

		switch {
		case r.Assignment != nil:
			w.update(ev, r)
		case r.Broken != nil:
			w.undecodable(ev, r)
		}
		w.apply(ev, w.answerOf(r), w.held().users[r.Name]...)
		if w.exhausted() {
			return
		}
	}

	w.remove(ev)
	for _, e := range ev.Errors {
		w.emitEach(ev, Failed, []string{e.Name}, e.Code.String()+": "+e.Message)
	}
}

func (w *Watcher) remove(ev *xds.Event) {
	for _, name := range ev.Removed {
		if w.held().inline[name] {
			continue
		}
		text := "the server says that it does not exist"
		if w.polled {
			text = "the client no longer has it"
		} else if w.Checker.Client == diag.Envoy && w.holds(name) && !w.keepsNothing(name) {
			text += "; Envoy keeps its endpoints"
		}
		// If its cluster is gone too, that has been reported, and there are no endpoints to keep.
		if !w.clusters.reported || slices.Contains(w.subscriptions(), name) {
			w.emitEach(ev, Removed, []string{name}, text)
		}

		if w.polled || w.Checker.Client != diag.Envoy {
			delete(w.states, name)
			w.forgetFindings(name)
			continue
		}
		s := w.state(name)
		s.removed = true
		s.reported = s.reported && s.accepted != nil
		s.rejected, s.broken, s.stranded = nil, nil, nil
		w.apply(ev, absent, w.held().users[name]...)
	}
}

// undecodable reports a resource that is not an assignment, once while its bytes stay the same.
func (w *Watcher) undecodable(ev *xds.Event, r *xds.Resource) {
	s, body := w.state(r.Name), string(r.Any.GetValue())
	if s.broken != nil && *s.broken == body {
		return
	}
	s.broken, s.rejected = &body, nil
	out := Event{Kind: Updated, Time: ev.Time, Name: r.Name, Version: r.Version, Rejected: true, Report: w.Checker.latest(r.Name)}
	out.Text = w.Checker.Client.String() + " rejects it"
	if !w.keepsNothing(r.Name) {
		out.Text += " and keeps the previous version"
	}
	if out.Report != nil && len(out.Report.Findings) > 0 {
		f := out.Report.Findings[0]
		out.Text += ": " + f.Message + " [" + f.Rule + "]"
	}
	w.Emit(out)
}

func (w *Watcher) update(ev *xds.Event, r *xds.Resource) {
	s, assignment := w.state(r.Name), w.Checker.pair(r.Assignment)
	isRejected := !w.polled && w.Checker.rejects(r.Name)
	isApplied := !isRejected && !w.Checker.sibling(r.Name).Decides()
	s.stranded = nil
	if isRejected && !r.Inline && !s.wasAccepted && !w.held().uses(r.Name) {
		s.stranded = r
	}
	if r.Inline {
		s.isUnused = false
	}

	previous, next := s.accepted, w.Checker.simulate(assignment)
	next.copies = w.copies[r.Name]
	if s.isLost {
		previous = w.Checker.withoutEndpoints(assignment)
	}
	out := Event{
		Kind: Updated, Time: ev.Time, Name: r.Name, Version: r.Version, First: !s.reported || s.isLost && isApplied,
		Rejected: isRejected, KeepsNothing: w.keepsNothing(r.Name),
		Change: compare(previous, next, w.Checker.Options), Report: w.Checker.latest(r.Name),
	}
	isSame := previous != nil && !s.isLost && len(out.Change.Changes) == 0
	w.collectWarnings(r.Name, r.Version, assignment, out.Report)

	var isNews bool
	if !isApplied {
		isNews = w.refuse(&out, assignment, isSame && !out.KeepsNothing)
	} else {
		defer w.checkEmptied(ev, r.Name, previous, next) // after the update itself
		if len(out.Change.Changes) > 0 {
			out.Change.Move = w.largestMove(r.Name, previous, next)
		}
		w.recordMatches(r, next)
		if !w.polled && !r.Inline && !s.isUnused && w.Checker.Client == diag.Envoy {
			w.restartExpiry(ev, r)
		}
		isNews = s.accept(&out, next, isSame)
	}
	if !isNews {
		return
	}

	if w.polled || !r.Inline || w.awaitsInline() {
		w.updates++
	}
	w.Emit(out)
	s.reported = true
}

// accept records a version that the client applies. It completes the event, and reports whether that says anything new.
func (s *state) accept(out *Event, next *version, isSame bool) bool {
	wasRefused := s.rejected != nil || s.broken != nil
	switch {
	case isSame && s.removed:
		out.Text = "it is back, with the endpoints that Envoy kept"
	case isSame && wasRefused:
		out.Text = "accepted, and the same as the last accepted version"
	}

	*s = state{accepted: next, version: out.Version, wasAccepted: true, reported: s.reported, stream: s.stream, isUnused: s.isUnused, due: s.due}
	return !isSame || out.Text != ""
}

// refuse is like accept for a version that the client rejects, or may not apply.
func (w *Watcher) refuse(out *Event, r *eds.Resource, isSame bool) bool {
	s, sibling := w.state(out.Name), w.Checker.sibling(out.Name)
	if sibling.Decides() {
		if isSame && !w.Checker.hasErrors(out.Name) {
			return false // nothing is lost, and another event has the error
		}
		out.Text, out.InDoubt = sibling.Reason(), !out.Rejected
	}

	// A server sends an assignment again whenever another one changes.
	isRepeated := s.rejected != nil && proto.Equal(s.rejected.Original, r.Original)
	raisesDoubt := out.InDoubt && !isSame && !s.inDoubt
	s.rejected, s.broken = r, nil
	s.inDoubt = s.inDoubt || raisesDoubt
	return !isRepeated || raisesDoubt
}

func (w *Watcher) subscriptions() []string {
	if len(w.Names) > 0 {
		return w.Names
	}
	if len(w.held().inline) > 0 && w.awaitsInline() {
		return slices.Sorted(maps.Keys(w.held().inline))
	}
	switch l := w.Subscriptions; {
	case l == nil:
	case l.WantsAllAssignments():
		return slices.DeleteFunc(slices.Sorted(maps.Keys(w.states)), func(name string) bool { return w.states[name].removed })
	case w.clusters.reported:
		return slices.Concat(w.held().services(), w.clusters.awaited, l.Names(l.Assignments))
	}
	return slices.Concat(w.held().services(), w.clusters.awaited)
}

func (w *Watcher) untilHolds() bool {
	if len(w.Until) == 0 {
		return false
	}
	names := w.subscriptions()
	return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return w.unmet(name) != nil })
}

// Unmet explains why Until does not hold, or returns nil.
func (w *Watcher) Unmet() error {
	if len(w.subscriptions()) == 0 {
		if w.reading != nil && len(w.reading.Assignments) > 0 {
			return errors.New("a wait without names is for the clusters that use EDS, and the proxy has none")
		}
		return errors.New("no assignments were received")
	}
	for _, name := range w.subscriptions() {
		if err := w.unmet(name); err != nil {
			return err
		}
	}
	return nil
}

func (w *Watcher) unmet(name string) error {
	s := w.states[name]
	if s != nil && s.inDoubt {
		return fmt.Errorf("it is unknown which version of %q Envoy has applied", name)
	}
	if s != nil && s.isUnused {
		return cmp.Or(w.checkNamedClusters(name), fmt.Errorf("no cluster uses %q any more", name))
	}
	if s != nil && s.isLost {
		return fmt.Errorf("a cluster that uses %q has no endpoints", name)
	}
	if s == nil || s.removed || s.accepted == nil || s.accepted.traffic == nil {
		return fmt.Errorf("no usable assignment was received for %q", name)
	}
	if err := w.checkNamedClusters(name); err != nil {
		return err
	}
	return w.evaluate(name)
}
