package envoy

import "slices"

// LoadConfig is what the loads of priorities depend on beside the hosts.
type LoadConfig struct {
	// OverprovisioningFactor in percent; 0 means DefaultOverprovisioningFactor.
	OverprovisioningFactor uint32
	WeightedPriorityHealth bool
	// PanicThreshold is the integer percent (see Threshold).
	PanicThreshold uint64
	// LevelByLevel: the priorities of the cluster reach the load balancer one after the other (before 1.40).
	LevelByLevel bool
}

func (c LoadConfig) factor() uint64 {
	if c.OverprovisioningFactor == 0 {
		return DefaultOverprovisioningFactor
	}
	return uint64(c.OverprovisioningFactor)
}

// Loads are the integer loads and panic flags of all priorities.
type Loads struct {
	// HealthyAvailability and DegradedAvailability are the scores 0 to 100 by priority.
	HealthyAvailability, DegradedAvailability []uint32
	// NormalizedTotal is min(100, sum of all scores).
	NormalizedTotal uint32
	// Healthy and Degraded are percents by priority. They sum to 100 but in a hole, where Rest is missing: the healthy
	// hosts of priority 0 get it.
	Healthy, Degraded []uint32
	Rest              uint32
	Panic             []bool
	TotalPanic        bool
	// Hole: no priority scores above 0, yet one is not in panic, so that Envoy computes no loads.
	Hole bool
}

// PriorityLoads computes the loads of a fresh cluster with these priorities, which are 0, 1, ... with gaps as zero
// Counts (see "Priority levels" and "Panic threshold" in Envoy's architecture overview).
//
// Worked example, factor 140, threshold 0: 25, 25 and 20 of 100 healthy score 35, 35 and 28, together 98. Loads are
// 35 * 100 / 98 = 35, 35 and 28 in integers; the 2 that remain go to priority 0: 37, 35, 28.
func PriorityLoads(levels []Counts, cfg LoadConfig) Loads {
	n := len(levels)
	l := newLoads(n)
	if n == 0 {
		l.Rest = 100
		return l
	}
	if cfg.LevelByLevel {
		// What an intermediate total panic gave stays where no later step computes loads (pull request 46302 ended this).
		l.Healthy[0] = 100
		for i := range levels {
			l.step(levels[:i+1], i, cfg)
		}
	} else {
		for i := range levels {
			l.score(levels, i, cfg)
		}
		l.compute(levels, cfg)
	}
	sum := uint32(0)
	for i := range levels {
		sum += l.Healthy[i] + l.Degraded[i]
	}
	l.Rest = 100 - sum
	return l
}

func newLoads(n int) Loads {
	return Loads{
		HealthyAvailability: make([]uint32, n), DegradedAvailability: make([]uint32, n),
		Healthy: make([]uint32, n), Degraded: make([]uint32, n), Panic: make([]bool, n),
	}
}

// step takes one more priority into account.
func (l *Loads) step(known []Counts, level int, cfg LoadConfig) {
	l.score(known, level, cfg)
	l.compute(known, cfg)
}

func (l *Loads) score(levels []Counts, i int, cfg LoadConfig) {
	l.HealthyAvailability[i], l.DegradedAvailability[i] = levels[i].availability(cfg.factor(), cfg.WeightedPriorityHealth)
}

// compute sets the panic flags and loads of the known levels from their scores.
//
// Worked example, threshold 50: 5 and 65 of 100 healthy score 7 and 91, together 98. Priority 0 is in panic and priority 1
// is not, so the loads follow the scores: 8 and 92. If every level is in panic they follow the host counts, including
// excluded hosts: 5, 6 and 3 hosts get 37, 42 and 21.
func (l *Loads) compute(levels []Counts, cfg LoadConfig) {
	// Claims on the load, in order of precedence: the healthy part of each level, then the degraded part of each.
	n := len(levels)
	byScore, byHosts := make([]uint64, 2*n), make([]uint64, 2*n)
	var scores, hosts uint64
	for i, c := range levels {
		byScore[i], byScore[n+i], byHosts[i] = uint64(l.HealthyAvailability[i]), uint64(l.DegradedAvailability[i]), c.Hosts
		scores, hosts = scores+byScore[i]+byScore[n+i], hosts+c.Hosts
	}
	scores = min(scores, 100)
	for i, c := range levels {
		l.Panic[i] = scores < 100 && c.inPanic(cfg.PanicThreshold)
	}
	l.NormalizedTotal = uint32(scores)
	l.TotalPanic = !slices.Contains(l.Panic[:n], false)
	l.Hole = scores == 0 && !l.TotalPanic && cfg.PanicThreshold > 0

	claims, whole := byScore, scores
	if l.TotalPanic {
		claims, whole = byHosts, hosts
	}
	if whole > 0 {
		percents := apportion(claims, whole)
		copy(l.Healthy, percents[:n])
		copy(l.Degraded, percents[n:])
	} else if !l.Hole {
		l.Healthy[0] = 100
	}
}

// apportion gives each claim its part of whole in percent, rounded down, until 100 are used up. The first positive claim
// also gets what rounding leaves over.
func apportion(claims []uint64, whole uint64) []uint32 {
	percents := make([]uint32, len(claims))
	given := uint32(0)
	for i, claim := range claims {
		percents[i] = min(uint32(100*claim/whole), 100-given)
		given += percents[i]
	}
	percents[slices.IndexFunc(claims, func(claim uint64) bool { return claim > 0 })] += 100 - given
	return percents
}
