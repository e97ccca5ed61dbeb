package cli

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

var editRounds = flag.Int("edit-rounds", 5, "rounds of TestConcurrentEditors")

// TestConcurrentEditors runs eight edits of one file at once, alongside the other commands that rewrite it.
func TestConcurrentEditors(t *testing.T) {
	t.Parallel()
	const editors = 8
	const original = "cluster_name:   a\nendpoints:\n- lb_endpoints:\n  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}\n    health_status: healthy\n"
	path := filepath.Join(t.TempDir(), "a.yaml")
	commands := [][]string{{"format", "-w", path}, {"validate", "--fix", path}, {"convert", "-o", path, path}}
	for i := range editors {
		commands = append(commands, []string{"edit", path, "add", fmt.Sprintf("10.0.0.%d:80", i+1)})
	}
	for round := range *editRounds {
		if err := os.WriteFile(path, []byte(original), 0o600); err != nil {
			t.Fatal(err)
		}
		var wg sync.WaitGroup
		for _, args := range commands {
			wg.Go(func() {
				var stderr bytes.Buffer
				env := console.Env{Stdout: io.Discard, Stderr: &stderr, Getenv: func(string) string { return "" }, UserConfigDir: func() (string, error) { return "", os.ErrNotExist }}
				if code := Main(t.Context(), env, args); code != 0 {
					t.Errorf("%v: exit code %d: %s", args, code, &stderr)
				}
			})
		}
		wg.Wait()
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(data); strings.Count(got, "10.0.0.") != editors || !strings.Contains(got, "HEALTHY") || !strings.HasPrefix(got, "cluster_name: a") {
			t.Fatalf("round %d lost a change:\n%s", round, got)
		}
	}
}
