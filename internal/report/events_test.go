package report_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/internal/task/serve/serveview"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// TestLinesOfEvents writes what others say in one line, whatever is in it, and its own colours as they are.
func TestLinesOfEvents(t *testing.T) {
	hostile := "no\n\x1b[31msuch\tthing"
	change := &eventview.Change{Endpoints: 1, Moved: 0.5, Changes: []diff.Change{{Kind: diff.Hostname, Address: "192.0.2.1:80", Old: hostile, New: "b"}}}
	watch := func(l eventview.WatchLine, color bool) string {
		var b strings.Builder
		if err := eventview.Watch(&b, "table", &l, layout.Options{Color: color}); err != nil {
			t.Error(err)
		}
		return b.String()
	}
	served := func(ev server.Event, color bool) string {
		var b strings.Builder
		if err := serveview.ServeEvent(&b, "text", &ev, layout.Options{Color: color}); err != nil {
			t.Error(err)
		}
		return b.String()
	}
	told := func(ev xds.Event) string {
		var b strings.Builder
		eventview.EventLine(&b, &ev, false)
		return b.String()
	}
	tests := []struct{ name, got, want string }{
		{"error", watch(eventview.WatchLine{Event: "error", Name: "a\x1bb", Version: "1\n2", Text: hostile}, false), "00:00:00.000  a\\x1bb  1 2  error: no \\x1b[31msuch thing\n"},
		{"clusters", watch(eventview.WatchLine{Event: "clusters", Text: "1 cluster", NotEDS: []string{hostile}}, false), "00:00:00.000  -  -  1 cluster\n              not EDS: no \\x1b[31msuch thing\n"},
		{"update", watch(eventview.WatchLine{Event: "update", Name: "a", Change: change}, false), "00:00:00.000  a  -  ~192.0.2.1:80 hostname no \\x1b[31msuch thing -> b, and 50% of Envoy's traffic moves\n"},
		{"colours", watch(eventview.WatchLine{Event: "error", Name: "a", Text: hostile}, true), "\x1b[2m00:00:00.000\x1b[0m  \x1b[1ma\x1b[0m  -  \x1b[1merror\x1b[0m: no \\x1b[31msuch thing\n"},
		{"first taken", watch(eventview.WatchLine{Event: "update", Name: "a", Change: &eventview.Change{Endpoints: 2}}, false), "00:00:00.000  a  -  2 endpoints\n"},
		{"serve", served(server.Event{Kind: server.Nacked, Client: server.Client{NodeID: "n\n1"}, TypeURL: "x.Y", Version: "1", Message: hostile}, false), "00:00:00.000 n 1 NACK Y version \"1\": \\x1b[31msuch thing\n"},
		{"serve in colours", served(server.Event{Kind: server.Disconnected, Client: server.Client{NodeID: "n1"}}, true), "00:00:00.000 \x1b[1mdisconnected\x1b[0m n1\n"},
		{"verbose", told(xds.Event{Kind: xds.Closed, Stream: 1, Err: errors.New(hostile), Retry: -1}), "00:00:00.000 [1] closed: no \\x1b[31msuch thing\n"},
	}
	for _, tt := range tests {
		if tt.got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, tt.got, tt.want)
		}
	}
}
