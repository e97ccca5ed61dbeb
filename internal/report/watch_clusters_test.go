package report_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
)

func TestLineNamesThreeClustersWithoutEDS(t *testing.T) {
	line := &eventview.WatchLine{Event: "clusters", Text: "5 clusters", NotEDS: []string{"a", "b", "c", "d", "e"}}
	want := strings.Join([]string{"5 clusters", "not EDS: a", "not EDS: b", "not EDS: c", "2 more clusters without EDS"}, "\n              ")
	if got := watchText(t, "table", line); got != "00:00:00.000  -  -  "+want+"\n" {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := watchText(t, "ndjson", line); !strings.Contains(got, `"not_eds":["a","b","c","d","e"]`) {
		t.Errorf("JSON has only %q", got)
	}
}
