package lb

import (
	"cmp"
	"math"
	"slices"
)

// EDF is Envoy's earliest-deadline-first scheduler (source/common/upstream/edf_scheduler.h): each entry is due again
// 1/weight after it was picked, and the entry with the earliest deadline is next; equal deadlines are served in the order
// in which they were queued. In the long run entry i has weight_i / sum of the picks.
//
// Worked example: weights 1 and 2 are due at 1 and 0.5. Picks: 1 (0.5, again due at 1, behind entry 0), 0 (1, due at 2),
// 1 (1, due at 1.5), 1 (1.5, due at 2), 0, 1: the sequence 1 0 1, 1 0 1.
type EDF struct {
	heap    []edfEntry
	counter uint64
}

type edfEntry struct {
	deadline float64
	order    uint64
	index    int
}

func (a edfEntry) before(b edfEntry) bool {
	return a.deadline < b.deadline || a.deadline == b.deadline && a.order < b.order
}

// maxEmulatedPicks is EDF's bound on the picks that a seed stands for (edf_scheduler.h).
const maxEmulatedPicks = 429496729

// NewEDF starts a scheduler over entries with positive weights as if picks had been made, which is how Envoy gives each
// worker another start (EdfScheduler::createWithPicks). Picks is taken modulo 429496729.
func NewEDF(weights []float64, picks uint32) *EDF {
	s := &EDF{heap: make([]edfEntry, len(weights)), counter: uint64(len(weights))}
	if len(weights) == 0 {
		return s
	}
	picks %= maxEmulatedPicks
	// Entry i is due at the multiples of 1/weight. Skip all deadlines before the time picks/total, then make the few picks
	// that are still missing.
	total := 0.0
	for _, w := range weights {
		total += w + seedBias
	}
	missing := int64(picks)
	for i, w := range weights {
		skipped := deadlinesBefore(w+seedBias, float64(picks), total)
		s.heap[i] = edfEntry{deadline: (skipped + 1) / (w + seedBias), order: uint64(i), index: i}
		missing -= int64(skipped)
	}
	slices.SortStableFunc(s.heap, func(a, b edfEntry) int { return cmp.Compare(a.deadline, b.deadline) }) // a sorted slice is a heap
	for range missing {
		s.Pick(func(i int) float64 { return weights[i] })
	}
	return s
}

// seedBias is what Envoy adds to each weight for the first deadlines. It decides ties.
const seedBias = 1e-13

// deadlinesBefore counts the positive multiples of 1/weight that are less than picks/total.
func deadlinesBefore(weight, picks, total float64) float64 {
	n := math.Floor(weight * picks / total)
	if n/weight < picks/total {
		return n
	}
	return max(n-1, 0)
}

// Pick returns the next entry, or -1 when there is none. weight gives the weight with which the picked entry is queued
// again; it is not asked for the others, so that a change of weight counts from an entry's next pick on.
func (s *EDF) Pick(weight func(index int) float64) int {
	if len(s.heap) == 0 {
		return -1
	}
	top := s.heap[0]
	s.heap[0] = edfEntry{deadline: top.deadline + 1/weight(top.index), order: s.counter, index: top.index}
	s.counter++
	s.down()
	return top.index
}

func (s *EDF) down() {
	for i := 0; ; {
		least := i
		for child := 2*i + 1; child <= 2*i+2 && child < len(s.heap); child++ {
			if s.heap[child].before(s.heap[least]) {
				least = child
			}
		}
		if least == i {
			return
		}
		s.heap[i], s.heap[least] = s.heap[least], s.heap[i]
		i = least
	}
}
