package eventview

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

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
		line := &WatchLine{Event: "error", Name: tt.name, Version: "1", Text: "the server closed the stream"}
		if err := Watch(&got, "table", line, layout.Options{Width: tt.width}); err != nil || got.String() != tt.want {
			t.Errorf("width %d: got %q, %v; want %q", tt.width, got.String(), err, tt.want)
		}
	}
}

func TestWatchNamesTheLocalityThatChanged(t *testing.T) {
	t.Parallel()
	locality := simulate.LocalityID{Region: "eu", Zone: "a"}
	change := Change{Changes: []diff.Change{{Kind: diff.LocalityWeight, Locality: &locality, Old: "80", New: "20"}}}
	want := []string{"~eu/a locality weight 80 -> 20"}
	if got := change.lines(false); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWatchGivesEachChangeALine(t *testing.T) {
	t.Parallel()
	change := &Change{Moved: 0.5, Changes: []diff.Change{
		{Kind: diff.Removed, Address: "192.0.2.1:80"}, {Kind: diff.Added, Address: "192.0.2.2:80"}, {Kind: diff.Added, Address: "192.0.2.3:80"},
	}}
	const want = `00:00:00.000  web  2  3 changes; 50% of Envoy's traffic moves
              +192.0.2.2:80
              +192.0.2.3:80
              -192.0.2.1:80
`
	var got strings.Builder
	if err := Watch(&got, "table", &WatchLine{Event: "update", Name: "web", Version: "2", Change: change}, layout.Options{}); err != nil || got.String() != want {
		t.Errorf("got %q, %v; want %q", got.String(), err, want)
	}
}
