package monitor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// apply gives an answer to some clusters, and reports those that it leaves without hosts.
func (w *Watcher) apply(ev *xds.Event, a answer, clusters ...*cluster) {
	for _, c := range clusters {
		wasAtRisk := w.isAtRisk(c)
		*c = c.after(a)
		delete(w.current().timers, timerKey{CodeWarming, c.message.GetName()})

		if wasAtRisk && !c.hasHosts && a != perhapsAccepted {
			s := w.state(c.service)
			s.isLost, s.inDoubt = true, false
			w.emitEach(ev, Stalled, []string{c.service}, emptiedText(c, a))
		}
	}
}

// isAtRisk reports whether a cluster's next answer can take hosts away. A gRPC client keeps them when a cluster changes.
func (w *Watcher) isAtRisk(c *cluster) bool {
	return w.Checker.Client == diag.Envoy && c.isWarming && (c.isChanged || w.state(c.service).wasAccepted)
}

func emptiedText(c *cluster, a answer) string {
	kind := "new"
	if c.isChanged {
		kind = "changed"
	}

	why := "no assignment arrived in time"
	switch a {
	case rejected:
		why = "Envoy has rejected the next response"
	case absent:
		why = "the server says that its assignment does not exist"
	}
	return fmt.Sprintf("cluster %q is now empty, so its requests fail: a %s cluster starts with no endpoints, and %s", c.message.GetName(), kind, why)
}

// answerOf returns what the client makes of a resource of the latest response.
func (w *Watcher) answerOf(r *xds.Resource) answer {
	switch {
	case r.Assignment == nil || w.Checker.rejects(r.Name):
		return rejected
	case w.Checker.sibling(r.Name).Decides():
		return perhapsAccepted
	}
	return accepted
}

// rejectOverADS takes a rejected response. Over ADS, it ends the wait of every cluster, even if its assignment is not in it.
func (w *Watcher) rejectOverADS(ev *xds.Event) {
	if !strings.Contains(ev.Method, "Aggregated") {
		return
	}
	for _, name := range w.subscriptions() {
		for _, c := range w.held().users[name] {
			if c.usesADS() {
				w.apply(ev, rejected, c)
			}
		}
	}
}

// timeOut ends the wait for an assignment.
func (w *Watcher) timeOut(ev *xds.Event, name string) {
	if w.polled {
		clauses := append([]string{"the client does not have it"}, w.reading.Suggest(name)...)
		w.emitEach(ev, Stalled, []string{name}, strings.Join(clauses, "; "))
		return
	}

	s, isReused := w.state(name), false
	for _, c := range w.held().users[name] {
		if w.isAtRisk(c) && w.mayReuse(c) {
			isReused = true
			w.apply(ev, reused, c)
		} else {
			w.apply(ev, timedOut, c)
		}
	}

	switch {
	case isReused:
		w.emitEach(ev, Stalled, []string{name}, "no assignment followed the change of its cluster in time; "+
			"with ADS Envoy reuses the previous one, otherwise it has no endpoints")
		w.reportRegained(ev, name)
		w.refreshWarnings(name, s.version)
	case s.accepted == nil && !s.isLost && !s.isUnused && !w.held().inline[name] && w.Checker.shows(name):
		const text = "no assignment arrived in time; the client has no endpoints for it"
		w.Emit(Event{Kind: Stalled, Time: ev.Time, Name: name, Version: ev.Version, Text: text, Causes: w.likelyCauses(name)})
	}
}

// mayReuse reports whether a cluster may have hosts although no assignment has followed it. Without ADS it has none, but the
// silence proves nothing if --service has kept edsctl from opening a new stream as Envoy does.
func (w *Watcher) mayReuse(c *cluster) bool {
	if !w.state(c.service).hasEndpoints() {
		return false
	}
	sharesStream := w.Subscriptions != nil && w.Subscriptions.OneStream && len(w.Names) == 0
	return c.usesADS() || sharesStream && w.current().streaming
}

// reportRegained reports an assignment whose clusters all have hosts again, although no new version has come.
func (w *Watcher) reportRegained(ev *xds.Event, name string) {
	s := w.state(name)
	if !s.isLost || s.isUnused || !s.hasEndpoints() {
		return
	}
	if slices.ContainsFunc(w.held().users[name], func(c *cluster) bool { return !c.hasHosts }) {
		return
	}

	s.isLost = false
	w.Emit(Event{
		Kind: Updated, Time: ev.Time, Name: name, Version: s.version, First: true, Change: compare(nil, s.accepted, w.Checker.Options),
		Text: "every cluster that uses it has the last accepted version",
	})
}

// isOvertaken records a version, and reports whether the stream of another cluster has already brought it and a later one.
func (w *Watcher) isOvertaken(ev *xds.Event, r *xds.Resource) bool {
	if !w.current().streaming {
		return false
	}

	s := w.state(r.Name)
	due := s.due[ev.Stream]
	if i := slices.Index(due, r.Version); i >= 0 {
		s.due[ev.Stream] = due[i+1:]
		return r.Version != due[len(due)-1]
	}

	if s.due == nil || len(s.due) > remembered { // most of these streams have ended
		s.due = map[int][]string{}
	}
	for stream, versions := range s.due {
		s.due[stream] = appendBounded(versions, r.Version)
	}
	s.due[ev.Stream] = nil
	return false
}
