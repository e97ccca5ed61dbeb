package diff

import (
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// MovedTraffic returns the fraction of all requests that goes elsewhere after a change: half the sum of the absolute changes
// of all shares, including those of dropped and unavailable requests.
func MovedTraffic(before, after *simulate.Result) float64 {
	delta := make(map[string]float64, len(after.Endpoints)+len(before.Endpoints))
	for i := range after.Endpoints {
		delta[after.Endpoints[i].Address] += after.Endpoints[i].Share
	}
	for i := range before.Endpoints {
		delta[before.Endpoints[i].Address] -= before.Endpoints[i].Share
	}

	moved := make([]float64, 0, len(delta)+2)
	moved = append(moved, math.Abs(after.Dropped-before.Dropped), math.Abs(after.Unavailable-before.Unavailable))
	for _, d := range delta {
		moved = append(moved, math.Abs(d))
	}
	slices.Sort(moved) // sums of floats depend on the order
	sum := 0.0
	for _, d := range moved {
		sum += d
	}
	// Remove rounding errors of about 1e-16.
	return min(math.Round(sum/2*1e12)/1e12, 1)
}
