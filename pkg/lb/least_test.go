package lb_test

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/lb"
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
