package report_test

import (
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/serve/reload"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/internal/task/serve/serveview"
)

// TestServeSubscribed compares what is said of names that come and go.
func TestServeSubscribed(t *testing.T) {
	t.Parallel()
	tests := []struct {
		names, removed []string
		want           string
	}{
		{nil, nil, "n subscribed ClusterLoadAssignment: all"},
		{[]string{"a", "b"}, nil, "n subscribed ClusterLoadAssignment: a, b"},
		{nil, []string{"a", "b"}, "n subscribed ClusterLoadAssignment: no longer a, b"},
		{[]string{"c"}, []string{"a"}, "n subscribed ClusterLoadAssignment: c; no longer a"},
	}
	for _, tt := range tests {
		ev := server.Event{
			Kind: server.Subscribed, Client: server.Client{NodeID: "n"}, TypeURL: "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment",
			Time: time.Unix(0, 0).UTC(), Names: tt.names, Removed: tt.removed,
		}
		var b strings.Builder
		if err := serveview.ServeEvent(&b, "text", &ev, layout.Options{}); err != nil {
			t.Fatal(err)
		}
		if got := strings.TrimSpace(b.String()); got != "00:00:00.000 "+tt.want {
			t.Errorf("%q and %q: %s", tt.names, tt.removed, got)
		}
	}
}

// TestServeChange compares the lines about what is skipped and what is over.
func TestServeChange(t *testing.T) {
	t.Parallel()
	tests := []struct {
		change reload.Change
		want   string
	}{
		{reload.Change{Kept: []reload.KeptBack{{Name: "x.yaml", Reason: "why", Part: true}}}, "skipped part of x.yaml (not served): why\n"},
		{reload.Change{Kept: []reload.KeptBack{{Name: "x", Reason: "why", Serving: true}}}, "skipped x (serving the last good version): why\n"},
		{reload.Change{KeptOver: []string{"a", "x.yaml"}}, "no longer skipped: a, x.yaml\n"},
		{reload.Change{ProblemOver: "d: gone"}, "resolved: d: gone\n"},
		{reload.Change{}, ""},
	}
	for _, tt := range tests {
		var b strings.Builder
		if err := serveview.ServeChange(&b, "text", &serveview.ServeState{Change: tt.change}, layout.Options{}); err != nil {
			t.Fatal(err)
		}
		if b.String() != tt.want || tt.change.IsNews() != (tt.want != "") {
			t.Errorf("%+v: %q, changed %t", tt.change, b.String(), tt.change.IsNews())
		}
	}
}
