package envoy

import (
	"iter"
	"math/bits"
	"slices"
)

// SharesAt returns the probability that one selection yields each endpoint, in the order of Result.Endpoints. Drops are
// not applied. The percents by priority replace the load balancer's own, as a retry_priority does; nil keeps those.
func (m *Model) SharesAt(healthy, degraded []uint32) []float64 {
	t := &tally{endpoints: make([]float64, len(m.hosts)), levels: make([]float64, len(m.full)), unavailable: make([]float64, len(m.full))}
	left := 1.0
	var reach *[100]bool
	for _, own := range m.balancers {
		b := *own
		if healthy != nil && len(healthy) == len(b.loads.Healthy) {
			b.loads.Healthy, b.loads.Degraded, b.loads.Rest = healthy, degraded, 0
		}
		left, reach = b.tally(left, reach, t)
		if left == 0 {
			break
		}
	}
	return t.endpoints
}

// Selection returns the endpoint that a request hash leads to after the given number of reselections.
type Selection func(reselections uint32) int

// Selections divides the hashes whose first endpoint is accepted by from into parts that behave alike for up to the given
// number of reselections. It yields each part with its fraction of all hashes. It is for hash policies only.
func (m *Model) Selections(reselections uint32, from func(endpoint int) bool) iter.Seq2[Selection, float64] {
	return func(yield func(Selection, float64) bool) {
		var tables []*table // one entry for each residue that finds a host
		for residue := range uint64(100) {
			for _, b := range m.balancers {
				if b.single >= 0 {
					if from(int(b.single)) && !yield(func(uint32) int { return int(b.single) }, 0.01) {
						return
					}
					break
				}
				if level, _ := b.loads.ChoosePriority(residue); !b.tables[level].empty() {
					tables = append(tables, b.tables[level])
					break
				}
			}
		}

		for len(tables) > 0 {
			t, before := tables[0], len(tables)
			tables = slices.DeleteFunc(tables, func(other *table) bool { return other == t })
			var hash uint64
			selection := func(n uint32) int { return int(t.hosts[t.pick(hash, n)]) }
			for next, share := range t.parts(reselections, from) {
				hash = next
				if !yield(selection, share*float64(before-len(tables))/100) {
					return
				}
			}
		}
	}
}

// maxLowBits bounds the parts of each Maglev entry. It covers 16 reselections, and later ones are rarely reached.
const maxLowBits = 4

// parts yields one hash for each part of the table's hash space, with the size of the part.
func (t *table) parts(reselections uint32, from func(endpoint int) bool) iter.Seq2[uint64, float64] {
	if t.ring != nil {
		return t.ringParts(from)
	}
	return t.maglevParts(reselections, from)
}

func (t *table) ringParts(from func(endpoint int) bool) iter.Seq2[uint64, float64] {
	return func(yield func(uint64, float64) bool) {
		previous, _ := t.ring.Entry(t.ring.Len() - 1)
		for i := range t.ring.Len() {
			hash, host := t.ring.Entry(i)
			arc := float64(hash-previous) / (1 << 64)
			if i == 0 && hash == previous { // all entries have one hash
				arc = 1
			}
			previous = hash
			if from(int(t.hosts[host])) && !yield(hash, arc) {
				return
			}
		}
	}
}

func (t *table) maglevParts(reselections uint32, from func(endpoint int) bool) iter.Seq2[uint64, float64] {
	return func(yield func(uint64, float64) bool) {
		// A reselection flips bits of the hash, so its entry depends on the first entry and on the lowest bits.
		size := uint64(t.maglev.Len())
		variants := uint64(1) << min(bits.Len32(max(reselections, 1)-1), maxLowBits)
		for entry := range size {
			if !from(int(t.hosts[t.maglev.Entry(int(entry))])) {
				continue
			}
			for i := range variants {
				if !yield(entry+i*size, 1/float64(size*variants)) {
					return
				}
			}
		}
	}
}
