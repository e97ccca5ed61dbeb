package report_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func watchText(t *testing.T, format string, line *eventview.WatchLine) string {
	t.Helper()
	var out strings.Builder
	if err := eventview.Watch(&out, format, line, layout.Options{}); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestWatchWrapsAtWords(t *testing.T) {
	for _, tt := range []struct {
		name  string
		width int
		want  string
	}{
		{"web", 0, "00:00:00.000  web  1  error: the server closed the stream\n"},
		{"web", 46, "00:00:00.000  web  1  error: the server closed\n                      the stream\n"},
		{"a-rather-long-name", 46, "00:00:00.000  a-rather-long-name  1\n              error: the server closed the\n              stream\n"},
	} {
		var got strings.Builder
		line := &eventview.WatchLine{Event: "error", Name: tt.name, Version: "1", Text: "the server closed the stream"}
		if err := eventview.Watch(&got, "table", line, layout.Options{Width: tt.width}); err != nil || got.String() != tt.want {
			t.Errorf("width %d: got %q, %v; want %q", tt.width, got.String(), err, tt.want)
		}
	}
}

func TestWatchNamesTheLocalityThatChanged(t *testing.T) {
	t.Parallel()
	locality := simulate.LocalityID{Region: "eu", Zone: "a"}
	change := eventview.Change{Changes: []diff.Change{{Kind: diff.LocalityWeight, Locality: &locality, Old: "80", New: "20"}}}
	const want = "00:00:00.000  web  2  ~eu/a locality weight 80 -> 20, and 0% of Envoy's traffic moves\n"
	if got := watchText(t, "table", &eventview.WatchLine{Event: "update", Name: "web", Version: "2", Change: &change}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWatchGivesEachChangeALine(t *testing.T) {
	t.Parallel()
	change := &eventview.Change{Moved: 0.5, Changes: []diff.Change{
		{Kind: diff.Removed, Address: "192.0.2.1:80"}, {Kind: diff.Added, Address: "192.0.2.2:80"}, {Kind: diff.Added, Address: "192.0.2.3:80"},
	}}
	const want = `00:00:00.000  web  2  3 changes, and 50% of Envoy's traffic moves
              +192.0.2.2:80
              +192.0.2.3:80
              -192.0.2.1:80
`
	if got := watchText(t, "table", &eventview.WatchLine{Event: "update", Name: "web", Version: "2", Change: change}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
