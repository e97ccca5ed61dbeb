package workspace

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestStandardOutputIsNoEmptiedFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	hosts, report := filepath.Join(dir, "web.yaml"), filepath.Join(dir, "report.json")
	for name, text := range map[string]string{hosts: "cluster_name: web\nendpoints: [{lb_endpoints: []}]\n", report: ""} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	output, err := os.Stat(report)
	if err != nil {
		t.Fatal(err)
	}

	for _, args := range [][]string{{dir}, {hosts, report}} {
		for want, config := range []Config{{Output: output}, {}} {
			v, err := openWith(t, config).Validate(t.Context(), args)
			if got := v.Count(diag.Error); err != nil || got != want {
				t.Errorf("%q: got %d errors and %v, want %d errors", args, got, err, want)
			}
		}
	}
}
