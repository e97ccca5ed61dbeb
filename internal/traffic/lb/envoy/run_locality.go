package envoy

import (
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/traffic/lb"
)

type localityKey struct {
	level int
	class Class
}

// localityScheduler is the EDF scheduler over the localities that have an effective weight.
type localityScheduler struct {
	edf     *lb.EDF
	places  []int
	weights []float64
}

// locality is the next locality by effective weight; each scheduler starts at a random place.
func (w *worker) locality(level int, class Class) int {
	key := localityKey{level, class}
	s := w.localities[key]
	if s == nil {
		s = &localityScheduler{}
		for i, weight := range w.b.wrr[level][class].weights {
			if weight > 0 {
				s.places, s.weights = append(s.places, i), append(s.weights, weight)
			}
		}
		s.edf = lb.NewEDF(s.weights, w.rng.Uint32())
		w.localities[key] = s
	}
	return s.places[s.edf.Pick(func(i int) float64 { return s.weights[i] })]
}

// zone is the locality that zone-aware routing chooses, -1 for the flat list; ok is false when the request fails.
func (w *worker) zone() (locality int, ok bool) {
	z := &w.b.zone
	switch {
	case !w.happens(z.result.EnabledPercent, 100):
		return -1, true
	case z.result.LocalPanic:
		return -1, !z.fail
	case w.happens(z.stay, perTenThousand):
		return 0, true
	}
	return weightAt(z.spill, w.rng.Uint64()%grouping.Sum(z.spill)), true
}

// happens is true in n of every scale draws. A certainty uses no random number.
func (w *worker) happens(n, scale uint64) bool { return n >= scale || w.rng.Uint64()%scale < n }

// loadAware draws a locality by its weight; -1 when none has an eligible host.
func (w *worker) loadAware(c cell) int {
	weights := w.b.loadAwareWeights(&w.b.levels[c.level], w.b.eligible(c))
	return weightAt(weights, w.rng.Float64()*grouping.Sum(weights))
}

// weightAt lays the weights end to end and returns the one that covers a point below their total; -1 if all are 0.
func weightAt[W uint64 | float64](weights []W, point W) int {
	last := -1 // takes a point that rounding has pushed past the end
	for i, weight := range weights {
		if point < weight {
			return i
		}
		if weight > 0 {
			last, point = i, point-weight
		}
	}
	return last
}
