package cli

import (
	"fmt"
	"strings"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// TestDiffHostileSides prints sides without the control characters that they may hold.
func TestDiffHostileSides(t *testing.T) {
	t.Parallel()
	addr, _ := serveAdmin(t, []adminPoll{{held: []*endpointv3.ClusterLoadAssignment{withEndpoints("a", 1, 1)}}})
	_, stderr, code := runMain(t, "diff", "admin://"+addr+"/no\x1b[31m\nbody", "admin://"+addr)
	_, missing, _ := strings.Cut(stderr, addr)
	tests := []struct{ name, got, want string }{
		{
			"admin", fmt.Sprintf("%d %s", code, missing),
			"4 /no\\x1b[31m body: Envoy has no active cluster for \"no\\x1b[31m\\nbody\"\nhint: available names: a\n",
		},
	}
	for _, tt := range tests {
		if tt.got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, tt.got, tt.want)
		}
	}
	_, stderr, code = runMain(t, "diff", "gone\x1b.yaml", "gone\x1b.yaml")
	if strings.Contains(stderr, "\x1b") || !strings.Contains(stderr, "gone\\x1b.yaml") || code != exit.Failure {
		t.Errorf("exit code %d, %q", code, stderr)
	}
}
