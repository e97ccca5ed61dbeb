package simulate

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/lb/grpc"
)

// KeysMoved returns the fraction of all request hashes for which r and other pick different endpoints. It is exact if
// each of them uses a single Envoy ring, and an estimate from 262,144 hashes otherwise. An endpoint of r whose address is
// gone from other is the same as one that has taken over its hash_key or hashed host name.
func (r *Result) KeysMoved(other *Result) float64 {
	moves := r.movesTo(other)
	if r.ring == nil || other.ring == nil {
		return sampleKeysMoved(moves)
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
		if moves(hash) {
			moved[i] = 1
		}
	}
	return lb.ArcShares(ends, moved, 2)[1]
}

func sampleKeysMoved(moves func(hash uint64) bool) float64 {
	const (
		samples = 1 << 18
		// Multiples of the golden ratio spread evenly over 64 bits, and over the remainders that pick a priority.
		golden = 0x9E3779B97F4A7C15
	)
	moved := 0
	for i := range uint64(samples) {
		if moves(i * golden) {
			moved++
		}
	}
	return float64(moved) / samples
}

// movesTo returns a test of whether a hash leads to another endpoint in a later result.
func (r *Result) movesTo(later *Result) func(hash uint64) bool {
	oldNames, newNames := r.hashNamesByAddress(), later.hashNamesByAddress()
	return func(hash uint64) bool {
		from, to := r.Pick(hash), later.Pick(hash)
		if from == to {
			return false
		}

		name := oldNames[from]
		_, remains := newNames[from]
		isTakenOver := name != "" && newNames[to] == name && oldNames[to] != name
		return remains || !isTakenOver
	}
}

func (r *Result) hashNamesByAddress() map[string]string {
	names := make(map[string]string, len(r.hashNames))
	for i, name := range r.hashNames {
		if e := &r.Endpoints[i]; e.Class != ClassDuplicate {
			names[e.Address] = name
		}
	}
	return names
}

func envoyHashNames(in *envoy.Input, result *envoy.Result) []string {
	return grouping.Map(result.Endpoints, func(at envoy.EndpointShare) string {
		e := &in.Groups[at.Group].Endpoints[at.Index]
		if in.Policy.Hash.UseHostname {
			return cmp.Or(e.HashKey, e.Hostname)
		}
		return e.HashKey
	})
}

func grpcHashNames(a *grpc.Assignment) (names []string) {
	for _, l := range a.Localities {
		for _, e := range l.Endpoints {
			names = append(names, e.HashKey)
		}
	}
	return names
}
