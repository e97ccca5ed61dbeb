package reload

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/diag"
)

// A static cluster is served over EDS, so the rules about updates apply to it unless the cluster changes too.
func TestUnapplied(t *testing.T) {
	path := filepath.Join(t.TempDir(), "web.yaml")
	var config workspace.Config
	config.Profile.Validation.Clients = []diag.Client{diag.Envoy}
	source := New(Config{Workspace: config, Paths: []string{path}, Publish: func([]server.Assignment, server.Gaps) error { return nil }})
	for _, step := range []struct {
		timeout, weight, drop string
		want                  []string
	}{
		{"1s", "1", "10", nil},
		{"1s", "1", "20", []string{lint.DropAloneRule}},
		{"1s", "2", "30", nil},
		{"2s", "2", "40", nil},
	} {
		text := "name: web\nconnect_timeout: " + step.timeout + `
load_assignment:
  cluster_name: web
  endpoints:
  - lb_endpoints:
    - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
      load_balancing_weight: ` + step.weight + `
  policy: {drop_overloads: [{category: throttle, drop_percentage: {numerator: ` + step.drop + "}}]}\n"
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		state, err := source.Load(t.Context())
		if err != nil || len(state.Added)+len(state.Updated) != 1 {
			t.Fatalf("drop %s: not served: %+v, %v", step.drop, state, err)
		}
		var rules []string
		for _, u := range state.Unapplied {
			rules = append(rules, u.Rule)
		}
		if !slices.Equal(rules, step.want) {
			t.Errorf("drop %s: got %v, want %v", step.drop, rules, step.want)
		}
	}
}
