package eventview

import (
	"testing"

	"github.com/edsctl/edsctl/internal/report/layout"
)

func TestLineNamesThreeClustersWithoutEDS(t *testing.T) {
	line := &WatchLine{Event: "clusters", Text: "5 clusters", NotEDS: []string{"a", "b", "c", "d", "e"}}
	const want = "5 clusters; not EDS: a; not EDS: b; not EDS: c; 2 more clusters without EDS"
	var plain layout.Palette
	if got := line.text(plain); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := line.asJSON().NotEDS; len(got) != 5 {
		t.Errorf("JSON has only %q", got)
	}
}
