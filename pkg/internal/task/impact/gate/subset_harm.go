package gate

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/internal/task/impact/result"
)

func subsetReason(r *result.Result, h result.SubsetHarm, maxShift *float64) result.Reason {
	if h.Kind == result.StartsFallingBack || h.Kind == result.StopsFallingBack {
		return fallbackReason(r, h, maxShift)
	}

	reason := moreFailuresReason(r, h.Failures, whenSettled(r))
	if h.Route != "" {
		reason.Message += ", on route " + h.Route
	}
	switch h.Kind {
	case result.RouteMayFail:
		reason.Message += ", unless " + result.CheckFilter
		return reason.AsAdvice(result.CheckFilter)
	case result.MemberEmptied:
		reason.Message = result.TheSubject + " loses all its hosts, so its aggregate cluster depends on the other members"
		return reason.AsAdvice("they can serve all requests")
	case result.SubsetEmptied:
		reason.Message += ", if they select " + h.Subset
		return reason.AsAdvice("no route or filter selects " + h.Subset)
	}
	return reason
}

// fallbackReason is advisory unless more requests move than --max-shift allows.
func fallbackReason(r *result.Result, h result.SubsetHarm, maxShift *float64) result.Reason {
	change := "now fall back"
	if h.Kind == result.StopsFallingBack {
		change = "no longer fall back"
	}

	message := fmt.Sprintf("requests of %s for %s %s to other endpoints, on route %s", result.TheSubject, h.Subset, change, h.Route)
	reason := result.NewReason(result.ReasonShift, r.Name, r.FirstComputedChange(), message)
	if maxShift != nil && h.Moved > *maxShift+result.Negligible {
		return reason.ForReview(result.CheckCapacity)
	}
	return reason.AsAdvice(result.CheckCapacity)
}
