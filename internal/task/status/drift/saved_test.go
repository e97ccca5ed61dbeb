package drift

import (
	"os"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
)

func TestLoneStatisticsJoinTheOnlyProxyWithoutAny(t *testing.T) {
	t.Chdir(t.TempDir())
	const disconnected = "control_plane.connected_state: 0\n"
	for name, content := range map[string]string{
		"a.dump.json": healthyDump, "a.clusters.txt": healthyClusters, "b.dump.json": healthyDump, "b.stats.txt": healthyStats,
		"prom.txt": disconnected, "other.txt": disconnected, "stats.txt": disconnected, "c.stats.txt": disconnected,
	} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		"a.dump.json a.clusters.txt prom.txt":          "disconnected",
		"prom.txt a.dump.json":                         "disconnected",
		"a.dump.json stats.txt":                        "disconnected",
		"b.dump.json b.stats.txt a.dump.json prom.txt": "in_sync disconnected",
		"a.dump.json b.dump.json":                      "in_sync in_sync",
		"a.dump.json b.dump.json prom.txt":             "in_sync in_sync unreachable",
		"a.dump.json c.stats.txt":                      "in_sync unreachable",
		"a.dump.json p*.txt":                           "in_sync unreachable",
		"prom.txt other.txt":                           "unreachable unreachable",
	} {
		var states []string
		for _, p := range run(t, SavedProxies(t.Context(), strings.Fields(args), input.Options{}), Options{}).Proxies {
			states = append(states, string(p.State))
		}
		if got := strings.Join(states, " "); got != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}

func TestStoppedListeners(t *testing.T) {
	t.Parallel()
	for stats, want := range map[string]string{
		"listener_manager.listener_stopped: 0":                              "in_sync",
		"listener_manager.listener_stopped: 1":                              "stale listeners_stopped",
		"listener_manager.listener_stopped: 1\nserver.hot_restart_epoch: 1": "in_sync",
	} {
		s := envoyPages{healthyDump, healthyClusters, healthyStats}.stat(stats).snapshot(t)
		if got := summarize(s.verdict(nil, false)); got != want {
			t.Errorf("%s: got %q, want %q", stats, got, want)
		}
	}
}
