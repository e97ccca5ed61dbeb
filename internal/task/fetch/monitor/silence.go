package monitor

import (
	"fmt"
	"maps"
	"slices"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// awaitResponse starts a timer at the first request, which reports a server that answers nothing. After a reconnection silence
// is normal, because the client is up to date.
func (w *Watcher) awaitResponse(ev *xds.Event) {
	r := w.current()
	if request, ok := ev.Request.(interface{ GetNode() *corev3.Node }); ok && request.GetNode() != nil {
		r.node = request.GetNode()
	}
	key := timerKey{CodeNoResponse, ""}
	if _, running := r.timers[key]; running || r.warned[key] || r.tracker.Responses > 0 {
		return
	}
	w.setTimer(key, timer{from: ev.Time, due: ev.Time.Add(grace), fire: func(out Event) {
		if r.tracker.Responses+r.tracker.Ignored > 0 {
			return
		}
		out.Text = fmt.Sprintf("the server has not answered node %q", r.node.GetId())
		out.Kind, out.Causes = Warning, w.likelyCauses("")
		r.warned[key] = true
		w.Emit(out)
	}})
}

// unknownNameAfter is how long a name may take once the server has answered.
const unknownNameAfter = time.Second

// awaitNames starts a timer at the first response, which reports the names that no assignment and no cluster has.
func (w *Watcher) awaitNames(ev *xds.Event) {
	r := w.current()
	if len(w.Names) == 0 || r.tracker.Responses > 1 {
		return
	}

	w.setTimer(timerKey{CodeUnknownName, ""}, timer{from: ev.Time, due: ev.Time.Add(unknownNameAfter), exact: true, fire: func(out Event) {
		r.areNamesOverdue = true
		if len(w.NamedClusters()) > 0 { // the next run reports the other names
			return
		}

		known := w.knownNames()
		others := slices.DeleteFunc(slices.Clone(known), func(name string) bool { return slices.Contains(w.Names, name) })
		for _, name := range r.tracker.Names() {
			exists := w.hasAssignment(name) || slices.Contains(known, name) || slices.Contains(w.Checker.StaticClusters, name)
			if !exists && w.Checker.shows(name) {
				text := delivery.NoAssignment(name, nil).Message
				if similar, likeness := suggest.Names(name, others); len(similar) > 0 {
					text += "; " + suggest.OnServer(similar, likeness)
				}
				w.warnOnce(&xds.Event{Time: out.Time}, CodeUnknownName, name, name, text)
			}
		}
	}})
}

// knownNames returns the names that can be watched according to CDS.
func (w *Watcher) knownNames() []string {
	known := slices.AppendSeq(w.held().services(), maps.Keys(w.held().inline))
	for name := range w.held().byName {
		if w.requestOf(name).Name != "" {
			known = append(known, name)
		}
	}
	return known
}

// likelyCauses explains an unanswered name, or all of them for "". It returns nothing if a warning has given the cause.
func (w *Watcher) likelyCauses(name string) (causes []delivery.Cause) {
	r := w.current()
	if r.warned[timerKey{CodeUnknownName, name}] || r.warned[timerKey{CodeWrongName, ""}] {
		return nil
	}

	for _, s := range r.tracker.Explain(xds.Options{Node: r.node, Transport: w.Transport}, w.Preset) {
		if name == "" || s.Name == name {
			causes = append(causes, s.Causes...)
		}
	}
	return causes
}

// checkEmptied warns if the first version of an assignment on a new stream has lost all its endpoints.
func (w *Watcher) checkEmptied(ev *xds.Event, name string, before, after *version) {
	s := w.state(name)
	isFirstOnStream := ev.Stream > s.stream // clusters that share the assignment take turns
	hasReconnected := isFirstOnStream && w.current().lastLost >= s.stream
	s.stream = max(s.stream, ev.Stream)
	if w.polled || !w.current().streaming || !hasReconnected {
		return
	}

	isEmptied := before != nil && before.endpoints() > 0 && after.endpoints() == 0
	if !isEmptied {
		return
	}

	w.warnOnce(ev, CodeEmptied, fmt.Sprint(ev.Stream), name, fmt.Sprintf("the server emptied %q right after the reconnection, so requests to it fail; "+
		"it probably answers before it has loaded its endpoints, and should wait until it has", name))
}
