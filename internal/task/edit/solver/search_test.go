package solver

import (
	"math"
	"testing"
)

func TestTolerance(t *testing.T) {
	for target, want := range map[float64]float64{0.5: 0.001, 0.01: 0.0002, 0.99: 0.0002} {
		if got := (&problem{target: target}).tolerance(); math.Abs(got-want) > 1e-9 {
			t.Errorf("%v: got %v, want %v", target, got, want)
		}
	}
}
