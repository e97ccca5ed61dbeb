package impact

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// subsetHarmKind is in order of seriousness.
type subsetHarmKind uint8

const (
	routeFails    subsetHarmKind = iota
	poolFails                    // whichever subset requests select
	routeMayFail                 // unless a filter chooses another subset
	memberEmptied                // but routes reach the cluster only through an aggregate, which has other members
	subsetEmptied                // and no known route selects it
	startsFallingBack
	stopsFallingBack
)

// subsetHarm is what checkSubsets objects to, before it is worded.
type subsetHarm struct {
	kind          subsetHarmKind
	route, subset string
	failures      hostload.Failures
	moved         float64 // the share of the route's requests to the cluster that starts or stops falling back
}

func bySeriousness(a, b subsetHarm) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(b.moved, a.moved))
}

func (r *Result) subsetReason(h subsetHarm, maxShift *float64) Reason {
	if h.kind == startsFallingBack || h.kind == stopsFallingBack {
		return r.fallbackReason(h, maxShift)
	}

	reason := r.moreFailuresReason(h.failures, r.whenSettled())
	if h.route != "" {
		reason.Message += ", on route " + h.route
	}
	switch h.kind {
	case routeMayFail:
		reason.Message += ", unless " + checkFilter
		return reason.asAdvice(checkFilter)
	case memberEmptied:
		reason.Message = theSubject + " loses all its hosts, so its aggregate cluster depends on the other members"
		return reason.asAdvice("they can serve all requests")
	case subsetEmptied:
		reason.Message += ", if they select " + h.subset
		return reason.asAdvice("no route or filter selects " + h.subset)
	}
	return reason
}

// fallbackReason is advisory unless more requests move than --max-shift allows.
func (r *Result) fallbackReason(h subsetHarm, maxShift *float64) Reason {
	change := "now fall back"
	if h.kind == stopsFallingBack {
		change = "no longer fall back"
	}

	message := fmt.Sprintf("requests of %s for %s %s to other endpoints, on route %s", theSubject, h.subset, change, h.route)
	reason := newReason(reasonShift, r.Name, r.firstComputedChange(), message)
	if maxShift != nil && h.moved > *maxShift+negligible {
		return reason.forReview(checkCapacity)
	}
	return reason.asAdvice(checkCapacity)
}
