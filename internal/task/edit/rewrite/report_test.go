package rewrite

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/internal/task/edit/solver"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestAddSharesNamesTheClusterAndKeepsNotes(t *testing.T) {
	result := &simulate.Result{Name: "a", Client: "envoy", Policy: "round_robin", Cluster: &simulate.Cluster{Name: "b"}, Notes: diag.Notes{{Text: "note"}}}
	var r Report
	r.AddShares([]Traffic{{Outcome: solver.Outcome{Result: result, Moves: []solver.Move{{Of: "zone=b", Before: 0.5, After: 0.1, Busy: 0.1}}}}})
	const want = "share of zone=b: 50% -> 10% (Envoy, round_robin, cluster b)"
	if r.Changes[0].Notes[0].Text != want || !slices.Equal(r.Notes, result.Notes) {
		t.Errorf("got %+v", r)
	}
}
