package impact

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// The comparison pairs one cluster of each name, so only the ledger finds a change in a second one.
func TestUncomparedResourceNeedsReview(t *testing.T) {
	t.Parallel()
	before := fileSet{"envoy.yaml": "static_resources: {clusters: [{name: web}, {name: web, connect_timeout: 2s}]}\n"}
	changed := before.edited("2s", "3s")
	checkVerdicts(t, []verdictCase{
		{"changed", before, changed, "review not-compared"},
		{"equal in other words", before, before.edited("2s", "2.0s"), "pass"},
	})
	if r := reasonOf(t, compareFiles(t, before, changed), result.ReasonNotCompared); !strings.HasSuffix(r.Message, "Cluster web") || r.Line != 1 {
		t.Errorf("got %+v, want the name and the line of the cluster", r)
	}
}
