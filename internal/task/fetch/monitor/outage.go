package monitor

import (
	"errors"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// failure identifies a reason why a stream has ended or could not be opened.
type failure struct {
	httpStatus int
	text       string
}

// number matches the ports, times and request ids in which attempts differ although they fail alike.
var number = lazy.Regexp(`[[:xdigit:]-]*\d[[:xdigit:]-]*`)

// reportDisconnected reports the start of an outage, and each new reason why it lasts.
func (w *Watcher) reportDisconnected(ev *xds.Event) {
	text := w.closeText(ev)
	reason := failure{text: number().ReplaceAllString(text, "")}
	if failed, ok := errors.AsType[*xds.StreamError](ev.Err); ok {
		reason.httpStatus = failed.HTTP
	}

	endsWatch := ev.Retry < 0 && !w.Replayed
	if w.outage[reason] || endsWatch && w.outage != nil {
		return
	}
	if w.outage == nil {
		w.outage = map[failure]bool{}
	}
	w.outage[reason] = true
	w.Emit(Event{Kind: Disconnected, Time: ev.Time, Text: text})
}

func (w *Watcher) closeText(ev *xds.Event) string {
	if ev.Err == nil {
		return "the server closed the stream (reconnecting)"
	}
	text := strings.Join(strings.Fields(ev.Err.Error()), " ")
	if ev.Retry < 0 && !w.Replayed {
		return text
	}
	return text + " (reconnecting)"
}

func (w *Watcher) reportConnected(ev *xds.Event) {
	if w.outage != nil {
		w.outage = nil
		w.Emit(Event{Kind: Connected, Time: ev.Time, Text: ev.Method})
	}
}
