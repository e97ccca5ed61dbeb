package lb

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strconv"
	"sync"
)

// Ring sizes that apply where the configuration is silent (ring_hash_lb.h).
const (
	DefaultMinimumRingSize = 1024
	DefaultMaximumRingSize = 8 << 20
)

// RingConfig is the size and hash function of a ring. Both sizes are taken as given; a minimum of 0 is an empty ring.
type RingConfig struct {
	MinimumSize, MaximumSize uint64
	Function                 HashFunction
}

// Ring is a ketama ring: hosts have entries in proportion to their weights, and a hash belongs to the first entry at or
// after it. The entries are hashed when a method first needs their places. It is safe for concurrent use.
type Ring struct {
	members  []Weighted
	function HashFunction
	counts   []uint64 // of each member's entries
	length   int
	size     uint64
	min, max uint64

	hashed sync.Once
	hashes []uint64 // ascending
	hosts  []uint32 // of each entry, an index into the hosts given to NewRing
	// start[b] is the first entry whose hash has at least b in its leading bits; picks begin there instead of searching.
	start []uint32
	shift uint
}

// NewRing builds the ring that Envoy and gRPC use (gRFC A42). The order of hosts decides who gets the entries
// that remain when weights do not divide the ring.
//
// Worked example: weights 1/6, 2/6, 3/6 and sizes 12 to 8388608: scale = min(ceil(12/6)/(1/6), 8388608) = 12, so the
// hosts have 2, 4 and 6 entries. With a maximum of 10 the scale is 10: targets 1.67, 5 and 10, that is 2, 3 and 5 entries.
//
// Errors: minimum above maximum, or ErrLimit.
func NewRing(hosts []Weighted, cfg RingConfig) (*Ring, error) {
	if cfg.MinimumSize > cfg.MaximumSize {
		return nil, fmt.Errorf("ring hash: minimum_ring_size (%d) > maximum_ring_size (%d)", cfg.MinimumSize, cfg.MaximumSize)
	}
	r := &Ring{members: slices.Clone(hosts), function: cfg.Function}
	if len(hosts) == 0 {
		return r, nil
	}
	least := 1.0
	for _, h := range hosts {
		least = math.Min(least, h.Weight)
	}
	scale := math.Min(math.Ceil(least*float64(cfg.MinimumSize))/least, float64(cfg.MaximumSize))
	r.size = uint64(math.Ceil(scale))
	if r.size > maxRingEntries {
		return nil, fmt.Errorf("%w: the ring has %d entries, and edsctl builds at most %d", ErrLimit, r.size, maxRingEntries)
	}

	r.counts = entryCounts(hosts, scale)
	r.min = r.size
	for _, count := range r.counts {
		r.min, r.max = min(r.min, count), max(r.max, count)
		r.length += int(count)
	}
	return r, nil
}

// hash places the entries.
func (r *Ring) hash() {
	hashes := make([]uint64, 0, r.length)
	owners := make([]uint32, 0, r.length)
	for host, count := range r.counts {
		prefix := slices.Grow([]byte(r.members[host].Key+"_"), len("67108864"))
		for replica := range count {
			hashes = append(hashes, r.function.Sum(strconv.AppendUint(prefix, replica, 10)))
			owners = append(owners, uint32(host))
		}
	}
	r.sort(hashes, owners)
}

// entryCounts lays the hosts end to end on a line, each scale * weight long, and counts the integers that each one covers.
func entryCounts(hosts []Weighted, scale float64) []uint64 {
	counts := make([]uint64, len(hosts))
	start := 0.0
	for i, h := range hosts {
		end := start + float64(scale*h.Weight) // the conversion prevents a fused multiply-add, which changes rings
		if end > start {                       // false for NaN
			counts[i] = uint64(math.Ceil(end) - math.Ceil(start))
		}
		start = end
	}
	return counts
}

// sort orders entries by hash, stably. Hashes are spread evenly, so that about two land in each of the buckets by leading
// bits; the few of a bucket are then inserted in order.
func (r *Ring) sort(hashes []uint64, owners []uint32) {
	n := len(hashes)
	r.hashes, r.hosts = make([]uint64, n), make([]uint32, n)
	depth := uint(max(1, bits.Len(uint(n))-1))
	r.shift = 64 - depth
	r.start = make([]uint32, 1<<depth+1)
	for _, h := range hashes {
		r.start[h>>r.shift+1]++
	}
	for b := 1; b < len(r.start); b++ {
		r.start[b] += r.start[b-1]
	}
	// Fill from the back with the end of each bucket as cursor: start[b+1] ends as the start of bucket b, and the array is
	// moved by one afterwards.
	next := r.start[1:]
	for i := n - 1; i >= 0; i-- {
		b := hashes[i] >> r.shift
		next[b]--
		r.hashes[next[b]], r.hosts[next[b]] = hashes[i], owners[i]
	}
	copy(r.start, next)
	r.start[len(r.start)-1] = uint32(n)
	for b := range len(r.start) - 1 {
		sortBucket(r.hashes[r.start[b]:r.start[b+1]], r.hosts[r.start[b]:r.start[b+1]])
	}
}

// sortBucket sorts a few entries by insertion; many of them only occur when keys are equal or chosen for it.
func sortBucket(hashes []uint64, hosts []uint32) {
	if len(hashes) > 32 {
		type entry struct {
			hash uint64
			host uint32
		}
		entries := make([]entry, len(hashes))
		for i := range entries {
			entries[i] = entry{hashes[i], hosts[i]}
		}
		slices.SortStableFunc(entries, func(a, b entry) int {
			if a.hash < b.hash {
				return -1
			}
			if a.hash > b.hash {
				return 1
			}
			return 0
		})
		for i, e := range entries {
			hashes[i], hosts[i] = e.hash, e.host
		}
		return
	}
	for i := 1; i < len(hashes); i++ {
		hash, host := hashes[i], hosts[i]
		j := i
		for ; j > 0 && hashes[j-1] > hash; j-- {
			hashes[j], hosts[j] = hashes[j-1], hosts[j-1]
		}
		hashes[j], hosts[j] = hash, host
	}
}

// Pick returns the host that owns a hash, or -1 when the ring is empty. Attempt counts the re-selections of one request:
// each moves one entry on.
func (r *Ring) Pick(hash uint64, attempt uint32) int {
	n := r.length
	if n == 0 {
		return -1
	}
	r.hashed.Do(r.hash)
	i := int(r.start[hash>>r.shift])
	for i < n && r.hashes[i] < hash {
		i++
	}
	if i == n {
		i = 0
	}
	if attempt > 0 {
		i = (i + int(attempt)) % n
	}
	return int(r.hosts[i])
}

// Shares is the exact part of all 2^64 hashes that each host owns: the arcs that end at its entries.
func (r *Ring) Shares() []float64 {
	r.hashed.Do(r.hash)
	return ArcShares(r.hashes, r.hosts, len(r.members))
}

// ArcShares is the part of all 2^64 hashes that each of n owners has whose entries stand at the hashes, in ascending order.
// Arcs are added up as integers, so that no rounding makes a share of more than 1. An owner of all 2^64 has 0 in 64 bits,
// and then so have the others; that is the owner of the first entry, also when all entries have one hash.
func ArcShares[T int32 | uint32](hashes []uint64, owners []T, n int) []float64 {
	shares := make([]float64, n)
	if len(hashes) == 0 {
		return shares
	}
	// Entry 0 also owns what is above the last entry: the subtraction wraps around.
	previous := hashes[len(hashes)-1]
	owned := make([]uint64, n)
	for i, hash := range hashes {
		owned[owners[i]] += hash - previous
		previous = hash
	}
	if !slices.ContainsFunc(owned, func(arcs uint64) bool { return arcs > 0 }) {
		shares[owners[0]] = 1
		return shares
	}
	for i, arcs := range owned {
		shares[i] = float64(arcs) / (1 << 64)
	}
	return shares
}

// Len is the number of entries, which rounding can make differ from Size.
func (r *Ring) Len() int { return r.length }

// Size is Envoy's gauge ring_hash_lb.size.
func (r *Ring) Size() uint64 { return r.size }

// Range is the fewest and most entries of a host: the gauges min_hashes_per_host and max_hashes_per_host.
func (r *Ring) Range() (least, most uint64) { return r.min, r.max }

// Entry is the i-th entry in ascending order of hashes.
func (r *Ring) Entry(i int) (hash uint64, host int) {
	r.hashed.Do(r.hash)
	return r.hashes[i], int(r.hosts[i])
}

// Counts is the number of entries of each host.
func (r *Ring) Counts() []int {
	counts := make([]int, len(r.counts))
	for i, count := range r.counts {
		counts[i] = int(count)
	}
	return counts
}
