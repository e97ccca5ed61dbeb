package simulate

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/lb"
)

// KeysMoved returns the fraction of all request hashes for which r and other pick different endpoints. It is exact if
// each of them uses a single Envoy ring, and an estimate from 262,144 hashes otherwise.
func (r *Result) KeysMoved(other *Result) float64 {
	if r.ring == nil || other.ring == nil {
		return r.sampleKeysMoved(other)
	}
	// The entries of both rings cut the hash space into arcs on which neither pick changes.
	ends := make([]uint64, 0, r.ring.Len()+other.ring.Len())
	for _, ring := range []*lb.Ring{r.ring, other.ring} {
		for i := range ring.Len() {
			hash, _ := ring.Entry(i)
			ends = append(ends, hash)
		}
	}
	slices.Sort(ends)
	moved := make([]uint32, len(ends))
	for i, hash := range ends {
		if r.Pick(hash) != other.Pick(hash) {
			moved[i] = 1
		}
	}
	return lb.ArcShares(ends, moved, 2)[1]
}

func (r *Result) sampleKeysMoved(other *Result) float64 {
	const (
		samples = 1 << 18
		// Multiples of the golden ratio spread evenly over 64 bits, and over the remainders that pick a priority.
		golden = 0x9E3779B97F4A7C15
	)
	moved := 0
	for i := range uint64(samples) {
		if r.Pick(i*golden) != other.Pick(i*golden) {
			moved++
		}
	}
	return float64(moved) / samples
}
