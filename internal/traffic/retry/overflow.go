package retry

import (
	"cmp"
	"math"
	"time"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// backOff returns the seconds below which Envoy draws the wait before a retry. The first retry is number 0.
func (p *Policy) backOff(retry int) float64 {
	base := cmp.Or(p.BaseInterval, 25*time.Millisecond).Seconds()
	return min(math.Ldexp(base, retry), cmp.Or(p.MaxInterval.Seconds(), 10*base))
}

// longestBackOff returns the seconds that a request can spend waiting between its attempts.
func (p *Policy) longestBackOff() (total float64) {
	for i := range p.Retries {
		total += p.backOff(i)
	}
	return total
}

// Limited returns the attempts by host when at most limit requests may be retrying at once, and the share of the requests that
// need a retry and are refused one. rate is in requests per second. attempts returns the attempts by host without a limit.
// retries is their mean number per request, also without a limit.
//
// A request keeps its place from its first retry to its last, and gives up if there is none, so Erlang's loss formula applies.
// Only the back-off counts towards that time; hosts that are slow to answer make more retries overflow.
func (p *Policy) Limited(limit uint32, rate float64, attempts func(*Policy) []float64) (limited []float64, retries, refused float64) {
	upTo := func(retries int) []float64 {
		fewer := *p
		fewer.Retries = retries
		return attempts(&fewer)
	}
	first, all := upTo(0), attempts(p)
	waiting := 0.0 // the mean seconds per request
	made := grouping.Sum(first)
	for retry := 0; retry < p.Retries; retry++ {
		const millisecond = 0.001 // Envoy draws whole ones
		wait := max(p.backOff(retry)-millisecond, 0) / 2
		if p.backOff(retry) == p.backOff(p.Retries-1) {
			waiting += wait * (grouping.Sum(all) - made)
			break
		}
		next := grouping.Sum(upTo(retry + 1))
		waiting += wait * (next - made)
		made = next
	}
	retries = grouping.Sum(all) - grouping.Sum(first)
	refused = erlangLoss(limit, rate*waiting)
	for i := range all {
		all[i] -= refused * (all[i] - first[i])
	}
	return all, retries, refused
}

// erlangLoss returns the probability that a random arrival finds all places taken, if load places would be in use without a limit.
func erlangLoss(places uint32, load float64) float64 {
	if places > 10_000 { // chance hardly matters among so many
		return max(1-float64(places)/load, 0)
	}
	loss := 1.0
	for n := 1.0; n <= float64(places); n++ {
		loss = load * loss / (n + load*loss)
	}
	return loss
}
