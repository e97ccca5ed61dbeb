package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/dev/testcache"
)

// expectFaultBesideWeb checks that each named reading of a client passes, and has the fault once in place of the all-clear.
func expectFaultBesideWeb(t *testing.T, client, fault string) {
	t.Helper()
	runs := [][]string{{"validate", client, "--name", "web", "--fail-on", "warning"}}
	if strings.Contains(client, "://") {
		runs = append(runs,
			[]string{"fetch", client, "web", "-o", "table", "--fail-on", "warning"},
			[]string{"watch", client, "web", "--until", "true", "--timeout", "30s"})
	}

	for _, args := range runs {
		screen, code := screenOf(t, args...)
		switch {
		case code != exit.OK:
			t.Errorf("%q exits %d:\n%s", args, code, screen)
		case fault == "" && strings.Contains(screen, "note"):
			t.Errorf("%q has a note:\n%s", args, screen)
		case fault != "" && (strings.Count(screen, fault) != 1 || strings.Contains(screen, "no problems found")):
			t.Errorf("%q does not have %q once, in place of the all-clear:\n%s", args, fault, screen)
		}
	}
}

func checkNamedReadings(t *testing.T) {
	dir := testcache.Copy(t, "../../testdata/proxies")
	healthy := filepath.Join(dir, "healthy")
	for stats, fault := range map[string]string{
		"listener_manager.workers_started: 1":                                              "",
		"listener_manager.workers_started: 0":                                              "initializing",
		"listener_manager.listener_stopped: 1\nlistener_manager.total_listeners_active: 1": "stopped all its listeners",
		"http.in.rds.main.init_fetch_timeout: 1":                                           `route configuration "main"`,
		"http.in.rds.main.update_success: 1\nhttp.in.rds.main.update_rejected: 1":          "",
		"cluster.other.warming_state: 1":                                                   "",
	} {
		admin := servePages(t, healthy+".dump.json", healthy+".clusters.txt", saveIn(t, t.TempDir(), "stats.txt", stats+"\n"))
		expectFaultBesideWeb(t, "admin://"+admin, fault)
	}

	saved := filepath.Join(dir, "drained")
	expectRun(t, exit.OK, "stopped all its listeners", "validate", saved+".dump.json", saved+".stats.txt", "--name", "web")
}

// checkUnknownListener adds the entry that grpc-java has for a target while it cannot reach its control plane.
func checkUnknownListener(t *testing.T) {
	const entry = "\n- {type_url: type.googleapis.com/envoy.config.listener.v3.Listener, name: cart%s}"
	const awaited = `still waiting for listener "cart"`
	working := statusListener + workingCluster("web") + workingCluster("next")

	for fields, isAwaited := range map[string]bool{
		"":                         true,
		", client_status: UNKNOWN": true,
		", version_info: v1":       false,
		", config_status: SYNCED":  false,
	} {
		live, saved := liveAndSaved(t, working+fmt.Sprintf(entry, fields))
		for _, client := range []string{live, saved} {
			if !isAwaited {
				expectRun(t, exit.OK, "no problems found", "validate", client)
				continue
			}
			expectRun(t, exit.Findings, awaited, "validate", client)
			expectRun(t, exit.Findings, awaited, "why", client)
			expectFaultBesideWeb(t, client, awaited)
		}
	}

	live, saved := liveAndSaved(t, fmt.Sprintf(entry, ""))
	expectRun(t, exit.Findings, awaited, "validate", saved)
	expectRun(t, exit.Findings, "cart", "status", live)
}
