package rewrite

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/edit/solver"
	"github.com/edsctl/edsctl/pkg/diag"
)

// zoneOf returns the specs of a zone's hosts.
func zoneOf(name string, weights []uint32) string {
	return strings.Join(grouping.Map(weights, func(w uint32) string { return fmt.Sprintf("zone=%s,weight=%d ", name, w) }), "")
}

func TestShiftKeepsTheSizeOfWeights(t *testing.T) {
	for _, tt := range []struct {
		a, b  []uint32
		share float64 // of b
		want  string
	}{
		{[]uint32{100, 100, 100}, []uint32{5}, 0.1, "1[99 99 99] 1[33]"},
		{[]uint32{100, 100, 100}, []uint32{5}, 0.2, "1[100 100 100] 1[75]"},
		{[]uint32{100, 100, 100}, []uint32{900}, 0.25, "1[100 100 100] 1[100]"},
		{[]uint32{100}, []uint32{5}, 0.2, "1[100] 1[25]"},
		{[]uint32{1, 1, 1}, []uint32{1}, 0.1, "1[3 3 3] 1[1]"},
		{[]uint32{100, 100, 100}, []uint32{667}, 0.667, "1[111 111 111] 1[667]"},
	} {
		cla := build(t, zoneOf("a", tt.a)+zoneOf("b", tt.b))
		for selection, share := range map[string]float64{"zone=a": 1 - tt.share, "zone=b": tt.share} {
			if got, _, err := solve(t, cla, selection, share, flat); err != nil || weightsOf(got) != tt.want {
				t.Errorf("%s of %s: got %s, %v; want %s", selection, weightsOf(cla), weightsOf(got), err, tt.want)
			}
		}
	}
}

// missOfRelease returns by how much version 0.19.0 missed a share. It changed only the selected weights if that was exact, and
// otherwise took the smallest weights whose ratio was exact with a unit of at most 100, or else right to 0.1%.
func missOfRelease(others, selected []uint32, target float64) float64 {
	inUnits := func(weights []uint32) (size, unit float64) {
		var divisor, sum uint32
		for _, w := range weights {
			divisor, sum = grouping.GCD(divisor, w), sum+w
		}
		return float64(sum / divisor), float64(divisor)
	}
	isWhole := func(x, tolerance float64) bool { return math.Abs(x-math.Round(x)) <= tolerance*x }

	otherSize, otherUnit := inUnits(others)
	size, _ := inUnits(selected)
	ratio := target / (1 - target) * otherSize / size // of the units
	if isWhole(ratio*otherUnit, 1e-9) {
		return 0
	}

	steep := max(ratio, 1/ratio)
	for n := 1.0; n <= 100; n++ {
		if isWhole(steep*n, 1e-9) {
			return 0
		}
	}
	n := 1.0
	for !isWhole(steep*n, 0.001) {
		n++
	}
	rounded := math.Round(steep*n) / n
	if ratio < 1 {
		rounded = 1 / rounded
	}
	return math.Abs(size*rounded/(size*rounded+otherSize) - target)
}

func TestShiftIsAsExactAsTheReleaseAndIdempotent(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	someWeights := func() []uint32 {
		unit := []uint32{1, 1, 10, 100, 667, 1000, 65536}[random.IntN(7)]
		spread := []uint32{1, 1, 3, 100}[random.IntN(4)]
		weights := make([]uint32, 1+random.IntN(4))
		for i := range weights {
			weights[i] = unit * (1 + random.Uint32N(spread))
		}
		return weights
	}

	inexact := 0
	for range 1000 {
		others, selected := someWeights(), someWeights()
		steps := []int{20, 100, 1000, 10000}[random.IntN(4)]
		target := float64(1+random.IntN(steps-1)) / float64(steps)
		cla := build(t, zoneOf("a", others)+zoneOf("b", selected))

		once, outcomes, err := solve(t, cla, "zone=b", target, flat)
		if err != nil {
			t.Fatalf("%v of %s: %v", target, weightsOf(cla), err)
		}
		miss, allowed := math.Abs(outcomes[0].Moves[0].After-target), missOfRelease(others, selected, target)
		if miss > allowed+1e-9 {
			t.Errorf("%v of %s: %s misses by %g, want at most %g", target, weightsOf(cla), weightsOf(once), miss, allowed)
		}
		if miss > 1e-9 {
			inexact++
		}

		if twice, _, err := solve(t, once, "zone=b", target, flat); err != nil || weightsOf(twice) != weightsOf(once) {
			t.Errorf("%v of %s: %s becomes %s, %v", target, weightsOf(cla), weightsOf(once), weightsOf(twice), err)
		}
	}
	if inexact < 100 {
		t.Errorf("only %d shares were inexact, and only those can change when they are repeated", inexact)
	}
}

// A hash ring only approximates a share, and so do host and locality weights that are rounded one after the other.
func TestApproximateShiftIsIdempotent(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]solver.Simulator{"ring": under(diag.Envoy, "ring_hash", false), "weighted": weighted} {
		random := rand.New(rand.NewPCG(3, 4))
		for range 60 {
			var specs string
			for _, keys := range []string{"zone=a,hostname=new", "zone=a", "zone=b", "zone=b"} {
				specs += fmt.Sprintf("%s,weight=%d ", keys, 1+random.IntN(20))
			}
			cla, target := build(t, specs), float64(100+random.IntN(800))/1000

			once, outcomes, err := solve(t, cla, "hostname=new", target, run)
			if err != nil {
				t.Fatalf("%s, %v of %s: %v", name, target, weightsOf(cla), err)
			}
			if before, err := run(cla); err != nil || differ(outcomes[0].Moves[0].Before, before.Endpoints[0].Share) {
				t.Errorf("%s, %v of %s: %v does not begin at the old share: %v", name, target, weightsOf(cla), outcomes[0].Moves, err)
			}
			if twice, _, err := solve(t, once, "hostname=new", target, run); err != nil || weightsOf(twice) != weightsOf(once) {
				t.Errorf("%s, %v of %s: %s becomes %s, %v", name, target, weightsOf(cla), weightsOf(once), weightsOf(twice), err)
			}
		}
	}
}
