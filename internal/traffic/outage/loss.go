package outage

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// negligible is the largest share that is taken for a rounding error.
const negligible = 1e-9

// Loss has the shares of all requests that no host in service gets.
type Loss struct {
	Failed   float64 // they find no host, or go to an unhealthy one
	Dropped  float64
	Draining float64 // they go to draining hosts, which may still answer
}

// LossOf returns what a result loses.
func LossOf(r *simulate.Result) Loss {
	loss := unsent(r)
	for i := range r.Endpoints {
		loss.AddHost(&r.Endpoints[i])
	}
	return loss
}

func unsent(r *simulate.Result) Loss { return Loss{Failed: r.Unavailable, Dropped: r.Dropped} }

// AddHost adds the share of a host if it is down.
func (l *Loss) AddHost(e *simulate.Endpoint) {
	switch {
	case e.Health == "DRAINING":
		l.Draining += e.Share
	case IsDown(e.Health):
		l.Failed += e.Share
	}
}

// Total adds up the parts. A message with this figure has to name them, as Fate does.
func (l Loss) Total() float64 { return l.Failed + l.Dropped + l.Draining }

// Failures are the shares of all requests that are lost before and after a change.
type Failures struct {
	Before, After float64

	counted    Loss    // has each part that either of them includes
	onlyUnsent bool    // they leave out the requests to hosts that are down
	leftOut    float64 // the share of those afterwards
}

// Rise reports whether more requests are lost afterwards.
func (f Failures) Rise() bool { return f.After > f.Before+negligible }

// CompareFailures returns the total losses. If these do not rise, it returns the shares that reach no host at all,
// because a host that is marked as down may in fact have served its requests.
func CompareFailures(before, after *simulate.Result) Failures {
	total := compareLosses(LossOf(before), LossOf(after))
	if total.Rise() {
		return total
	}

	f := compareLosses(unsent(before), unsent(after))
	f.onlyUnsent = true
	f.leftOut = total.After - f.After
	return f
}

func compareLosses(before, after Loss) Failures {
	counted := Loss{before.Failed + after.Failed, before.Dropped + after.Dropped, before.Draining + after.Draining}
	return Failures{Before: before.Total(), After: after.Total(), counted: counted}
}

// Fate says what happens to the requests that Total counts, such as "fail or are dropped".
func (l Loss) Fate() string { return l.nameParts("fail") }

// Fate says what happens to the requests that Before and After count.
func (f Failures) Fate() string {
	if f.onlyUnsent {
		return f.counted.nameParts("find no endpoint")
	}
	return f.counted.Fate()
}

// Figures returns a text such as "0% -> 10%". If that is not the whole loss, it also gives the rest.
func (f Failures) Figures() string {
	before, after := phrase.Percent(f.Before), phrase.Percent(f.After)
	if f.leftOut <= negligible {
		return before + " -> " + after
	}
	return fmt.Sprintf("from %s to %s, and another %s go to endpoints marked as down", before, after, phrase.Percent(f.leftOut))
}

func (l Loss) nameParts(failed string) string {
	var parts []string
	if l.Failed > negligible {
		parts = append(parts, failed)
	}
	if l.Dropped > negligible {
		parts = append(parts, "are dropped")
	}
	if l.Draining > negligible {
		parts = append(parts, "go to draining endpoints")
	}

	return cmp.Or(phrase.Series(parts, " or "), failed)
}
