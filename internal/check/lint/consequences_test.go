package lint

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestRulesSayWhatIsDroppedOrRewritten(t *testing.T) {
	for _, r := range Rules() {
		for _, client := range diag.Clients {
			for _, c := range r.Effects[client] {
				isVague := c.Effect == diag.Drop || c.Effect == diag.Rewrite
				if isVague && Consequence(r.ID, client, c.Effect) == usualConsequences[c.Effect] {
					t.Errorf("consequences.tsv has no row for %s, %s, %s", r.ID, client, c.Effect)
				}
			}
		}
	}
}

func TestConsequenceRows(t *testing.T) {
	for key := range consequences() {
		cells := strings.Split(key, "\t")
		if len(cells) != 3 {
			t.Fatalf("the row %q does not have four columns", key)
		}
		_, err := diag.ParseEffect(cells[2])
		if Lookup(cells[0]) == nil || cells[1] != diag.Envoy.String() && cells[1] != diag.GRPC.String() || err != nil {
			t.Errorf("the row %q has an unknown rule, client or effect", key)
		}
	}
}
