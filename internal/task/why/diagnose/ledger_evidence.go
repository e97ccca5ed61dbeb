package diagnose

import (
	"math"
)

const (
	// failingPercent is the share of the requests of a listener, or of a cluster that serves them, from which their failure has
	// the effect requests_fail.
	failingPercent = 5
	// several is the least number of failures that are a pattern.
	several = 3
	// backgroundRate is the share of requests that fail on a healthy proxy, at most.
	backgroundRate = 0.01
	// falseAlarmRate bounds the chance that such a proxy has any sample that is taken for an outage.
	falseAlarmRate = 0.01
)

// sample is the failures among the requests or connections of a listener, a cluster or a host.
type sample struct{ failed, total int64 }

func (s sample) plus(other sample) sample {
	return sample{s.failed + other.failed, s.total + other.total}
}

func (s sample) reaches(percent int64) bool { return s.failed > 0 && 100*s.failed >= percent*s.total }

func (s sample) mostlyFailed() bool { return 2*s.failed > s.total }

// rate estimates the share that fails. It tends to a half with few requests, so that a small sample is no baseline.
func (s sample) rate() float64 { return float64(s.failed+1) / float64(s.total+2) }

// chance returns the probability of at least so many failures if each request fails at the given rate.
func (s sample) chance(rate float64) float64 {
	return chanceOfAtLeast(float64(s.failed), float64(max(s.total, s.failed)), rate)
}

// weight is what a sample shows.
type weight int

const (
	minor        weight = iota // its share is too small to fail the verdict
	inconclusive               // its share is large, but may be chance
	provenOutage
)

func (w weight) effect() Effect {
	if w == provenOutage {
		return Failing
	}
	return Warning
}

const tooFewRequests = "; these are too few failures to tell an outage from chance"

// evidenceRule is the one rule that decides whether there is enough evidence of an outage, in counters, metrics and logs.
type evidenceRule struct {
	// chances is the number of samples. Each may look bad by accident, so each must be the more convincing.
	chances int
	// widespread is set if the samples that are no outage by themselves are one together.
	widespread bool
}

// newEvidenceRule returns the rule for the samples of one proxy, which must not overlap, and for a number of further ones.
func newEvidenceRule(samples []sample, further int) evidenceRule {
	r := evidenceRule{chances: further}
	for _, s := range samples {
		if s.total > 0 {
			r.chances++
		}
	}
	var rest sample
	for _, s := range samples {
		if !r.convinces(s) {
			rest = rest.plus(s)
		}
	}
	r.widespread = r.convinces(rest)
	return r
}

// exceeds reports whether a sample has more failures than a rate explains.
func (r evidenceRule) exceeds(s sample, rate float64) bool {
	const rounding = 1 + 1e-9
	isPattern := s.failed >= several || s.failed >= s.total
	return isPattern && s.chance(max(rate, backgroundRate))*float64(max(r.chances, 1)) <= falseAlarmRate*rounding
}

func (r evidenceRule) convinces(s sample) bool {
	return s.reaches(failingPercent) && r.exceeds(s, backgroundRate)
}

// weigh judges the latest failures. The earlier ones, which may be none, show whether a small sample continues an outage.
func (r evidenceRule) weigh(now, earlier sample) weight {
	switch {
	case !now.reaches(failingPercent):
		return minor
	case r.convinces(now), r.widespread, now.mostlyFailed() && r.convinces(earlier):
		return provenOutage
	}
	return inconclusive
}

// weighRefusals is weigh for refusals that may be deliberate. They must be a quarter of the requests, or have just risen.
func (r evidenceRule) weighRefusals(now, earlier sample) weight {
	const quarter = 25
	switch {
	case r.refusalsRose(now, earlier):
		return provenOutage
	case !now.reaches(quarter):
		return minor
	case now.plus(earlier).reaches(quarter):
		return r.weigh(now, earlier)
	case r.exceeds(now, earlier.rate()):
		return provenOutage
	}
	return inconclusive
}

// refusalsRose reports whether refusals reach failingPercent, and their share has more than doubled.
func (r evidenceRule) refusalsRose(now, earlier sample) bool {
	return now.reaches(failingPercent) && r.exceeds(now, 2*earlier.rate())
}

// isDead reports whether a host fails nearly all of its latest requests. If these are few, it must have done so over a longer
// time, which includes them.
func (r evidenceRule) isDead(latest, longer sample) bool {
	convinces := func(s sample) bool {
		return s.failed >= several && s.reaches(nearlyAll) && r.exceeds(s, backgroundRate)
	}
	if !latest.reaches(nearlyAll) {
		return false
	}
	return convinces(latest) || convinces(longer)
}

const nearlyAll = 90 // percent

// isStalled tells clients that time out from clients that lose interest, as a browser does when it leaves a page. The samples
// count the requests that clients gave up. It takes a quarter of all requests, enough on hosts that leave half of theirs
// unanswered, or a host that answers nearly none.
func isStalled(all sample, hosts []sample) bool {
	var onSilentHosts int64
	for _, h := range hosts {
		if h.failed < several || !h.reaches(50) {
			continue
		}
		if h.reaches(nearlyAll) && all.failed >= several {
			return true
		}
		onSilentHosts += h.failed
	}
	return all.reaches(25) || sample{min(onSilentHosts, all.failed), all.total}.reaches(failingPercent)
}

const fixCancelled = "if the clients time out, find the requests that are slow; if they lose interest, nothing is wrong"

// effectOfShare returns the effect of a predicted share of failures, which needs no evidence.
func effectOfShare(share float64) Effect {
	const scale = 1e6 // rounding keeps a share that is exactly at the threshold from falling below it
	if (sample{int64(math.Round(share * scale)), scale}).reaches(failingPercent) {
		return Failing
	}
	return Warning
}
