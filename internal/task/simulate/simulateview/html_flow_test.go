package simulateview

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/htmlreport"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestFoldedFlowKeepsAllTraffic(t *testing.T) {
	t.Parallel()
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 0))
		r := &simulate.Result{Dropped: 0.1, Unavailable: 0.2}
		endpoints, clusters, zones := 1+rng.IntN(2000), 1+rng.IntN(20), 1+rng.IntN(40)
		for i := range endpoints {
			r.Endpoints = append(r.Endpoints, simulate.Endpoint{
				Address: fmt.Sprint(i), Cluster: fmt.Sprint(rng.IntN(clusters)), Priority: rng.Uint32N(3), Share: 0.7 / float64(endpoints),
				Locality: simulate.LocalityID{Zone: fmt.Sprint(rng.IntN(zones))}, Health: []string{"HEALTHY", "UNHEALTHY"}[rng.IntN(2)],
			})
		}
		if leaves := checkFlow(t, resultFlow(r)); leaves > 2*flowRows+2 {
			t.Errorf("seed %d: the diagram has %d rows", seed, leaves)
		}
	}
}

// checkFlow checks that every node passes on what it receives, and counts the leaves.
func checkFlow(t *testing.T, n *htmlreport.Node) (leaves int) {
	t.Helper()
	sum := 0.0
	for _, child := range n.Children {
		sum += child.Share
		leaves += checkFlow(t, child)
	}
	if leaves > 0 && math.Abs(sum-n.Share) > 1e-9 {
		t.Errorf("%q receives %v but passes on %v", n.Label, n.Share, sum)
	}
	return max(leaves, 1)
}

func TestHTMLKeepsNamesAsText(t *testing.T) {
	t.Parallel()
	const name = "<b>\u202e"
	s := Simulation{Results: []*simulate.Result{{
		Name: name, File: name, Verdict: "accept", Notes: diag.Notes{{Text: name}}, Failures: []simulate.Failure{{Name: name}},
		Endpoints: []simulate.Endpoint{{Address: name, Locality: simulate.LocalityID{Zone: name}, Share: 1}},
	}}}
	var out strings.Builder
	if err := s.Write(&out, "html", layout.Options{}); err != nil {
		t.Fatal(err)
	}
	if page := out.String(); strings.Contains(page, "<b>") || strings.Contains(page, "\u202e") || !strings.Contains(page, "<h2>&lt;b&gt;") {
		t.Errorf("the name is not escaped:\n%s", page)
	}
}
