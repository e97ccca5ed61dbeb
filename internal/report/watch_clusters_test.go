package report_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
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

func TestLineClaimsNoDropsThatEnvoyDefers(t *testing.T) {
	change := &eventview.Change{Client: diag.Envoy, Changes: []diff.Change{{Field: "drop_overloads", New: "lb 10%"}}, Moved: 0.1, Dropped: 0.1}
	line := &eventview.WatchLine{Event: "update", Change: change}
	if got := watchText(t, "table", line); !strings.Contains(got, "traffic moves\n") || !strings.Contains(got, "Envoy drops 10") {
		t.Errorf("drops that apply at once are shown as %q", got)
	}

	change.Rules = []report.UpdateFinding{{Rule: lint.DropAloneRule, Severity: diag.Warning, Message: "nothing yet"}}
	if got := watchText(t, "table", line); !strings.Contains(got, "traffic moves later\n") || strings.Contains(got, "Envoy drops") {
		t.Errorf("deferred drops are shown as %q", got)
	}
}
