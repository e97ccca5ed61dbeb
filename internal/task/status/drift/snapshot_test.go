package drift

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestWarmingClusterHasItsAssignment(t *testing.T) {
	t.Parallel()
	s := newSnapshot("a", nil)
	s.warming["frontend"] = &clusterConfig{name: "frontend", service: "web"}
	for name, want := range map[string]bool{"frontend": true, "web": true, "db": false} {
		if got := s.has(name); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}

func TestOnlyEnvoyHasAnEnvoyVersion(t *testing.T) {
	t.Parallel()
	s := healthyPages.edit(`"stats_config": {}`, `"node": {"user_agent_build_version": {"version": {"major_number": 1, "minor_number": 31}}}`).snapshot(t)
	for client, want := range map[diag.Client]int{diag.Envoy: 31, diag.GRPC: 0} {
		s.client = client
		if got := s.envoyVersion(); got != want {
			t.Errorf("%v: got %d, want %d", client, got, want)
		}
	}
}

func TestNotesNameTheirClusters(t *testing.T) {
	t.Parallel()
	s := newSnapshot("a", nil)
	s.note("of the proxy")
	s.note("of two", "web", "db")
	if got, want := notesOf(s), "[of the proxy db, web: of two]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
