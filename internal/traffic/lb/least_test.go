package lb_test

import (
	"math"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/lb"
)

func TestLeastOfAllGivesEachTieOneResidue(t *testing.T) {
	t.Parallel()
	active := []uint32{3, 3, 1, 2, 1, 1}
	for draw, want := range []int{2, 4, 5, 2} {
		if got := lb.LeastOfAll(len(active), func(i int) uint32 { return active[i] }, func() uint64 { return uint64(draw) }); got != want {
			t.Errorf("draw %d picks %d, want %d", draw, got, want)
		}
	}
}

func TestHugeChoiceCountScansOnce(t *testing.T) {
	t.Parallel()
	active := []uint32{3, 1, 2}
	for choices, want := range map[int]int{1024: 1024, math.MaxInt32: 1} {
		draws := 0
		draw := func() uint64 {
			draws++
			return uint64(draws)
		}
		if got := lb.LeastOfN(len(active), choices, func(i int) uint32 { return active[i] }, draw); got != 1 || draws != want {
			t.Errorf("%d choices: picked %d with %d draws, want 1 with %d", choices, got, draws, want)
		}
	}
}
