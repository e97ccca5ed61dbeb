package monitor

import (
	"fmt"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/xds"
)

// awaitResponse starts a timer at the first request, which reports a server that answers nothing. After a reconnection silence
// is normal, because the client is up to date.
func (w *Watcher) awaitResponse(ev *xds.Event) {
	r := w.current()
	if request, ok := ev.Request.(interface{ GetNode() *corev3.Node }); ok && request.GetNode() != nil {
		r.node = request.GetNode()
	}
	key := timerKey{CodeNoResponse, ""}
	if _, running := r.timers[key]; running || r.tracker.Responses > 0 {
		return
	}
	w.setTimer(key, timer{from: ev.Time, due: ev.Time.Add(grace), fire: func(out Event) {
		if r.tracker.Responses+r.tracker.Ignored > 0 {
			return
		}
		text := fmt.Sprintf("the server has not answered node %q", r.node.GetId())
		w.warnOnce(&xds.Event{Time: out.Time}, CodeNoResponse, "", "", text+w.likelyCause(""))
	}})
}

// likelyCause returns what fetch says about an unanswered name, or about any, after a semicolon. It returns "" if it says nothing.
func (w *Watcher) likelyCause(name string) string {
	r := w.current()
	for _, s := range r.tracker.Explain(xds.Options{Node: r.node, Transport: w.Transport}, w.Preset) {
		if name == "" || s.Name == name {
			return "; likely cause: " + s.Cause
		}
	}
	return ""
}

// checkEmptied warns if the first version of an assignment on a new stream has lost all its endpoints.
func (w *Watcher) checkEmptied(ev *xds.Event, name string, before, after *version) {
	s := w.state(name)
	isFirstOnStream := s.stream != ev.Stream
	s.stream = ev.Stream
	if w.polled || !w.current().streaming || !isFirstOnStream || before == nil || before.endpoints() == 0 || after.endpoints() > 0 {
		return
	}
	w.warnOnce(ev, CodeEmptied, fmt.Sprint(ev.Stream), name, fmt.Sprintf("the server emptied %q right after the reconnection, so requests to it fail; "+
		"it probably answers before it has loaded its endpoints, and should wait until it has", name))
}
