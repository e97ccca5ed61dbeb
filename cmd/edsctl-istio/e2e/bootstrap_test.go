package e2e

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestBootstrapGetsNoWarning uses the bootstrap that Istio's own tests expect from its agent.
func TestBootstrapGetsNoWarning(t *testing.T) {
	module, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "istio.io/istio").Output()
	if err != nil {
		t.Fatal(err)
	}
	bootstrap := filepath.Join(strings.TrimSpace(string(module)), "pkg/bootstrap/testdata/default_golden.json")

	// The warning comes before the connection, so no server is needed.
	r := run(t, "", "fetch", "--bootstrap", bootstrap, "--server", "unix:absent.sock")
	if strings.Contains(r.stderr, "warning:") || !strings.Contains(r.stderr, "absent.sock") {
		t.Errorf("want only a failure to connect, got:\n%s", r.stderr)
	}
}
