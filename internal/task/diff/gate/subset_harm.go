package gate

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func subsetReason(r *result.Result, h result.SubsetHarm) result.Reason {
	reason := moreFailuresReason(r, h.Failures, whenSettled(r))
	if h.Route != "" {
		reason.Message += ", on route " + h.Route
	}
	switch h.Kind {
	case result.RouteMayFail:
		reason.Message += ", unless " + h.Check
		return reason.ForReview(h.Check)
	case result.MemberEmptied:
		reason.Message = result.TheSubject + " loses all its hosts, so its aggregate cluster depends on the other members"
		return reason.ForReview("they can serve all requests")
	case result.SubsetEmptied:
		reason.Message += ", if they select " + h.Subset
		return reason.ForReview("no route or filter selects " + h.Subset)
	}
	return reason
}

// judgeSubsetShifts asks for a review of the largest shift of a subset that is not allowed. How many of a route's requests the
// subset gets is unknown, so it is judged as if it were alone.
func judgeSubsetShifts(r *result.Result, p Policy) []result.Reason {
	var worst result.SubsetTraffic
	largest := *cmp.Or(p.MaxShift, new(0.0))
	for _, s := range r.Subsets {
		if moved := countedShift(r, s.Traffic, r.Shift(s.Traffic), p); moved > max(largest, newlyLost(s.Traffic))+result.Negligible {
			worst, largest = s, moved
		}
	}
	if worst.Traffic == nil {
		return nil
	}

	message := fmt.Sprintf("%s of the traffic of %s moves", phrase.Percent(largest), result.DescribeSubset(result.TheSubject, worst.Name))
	switch was, now := result.SubsetKeysUsed(worst.Before.Subset), result.SubsetKeysUsed(worst.After.Subset); {
	case now < was:
		message = fmt.Sprintf("requests of %s for %s now fall back to other endpoints", result.TheSubject, worst.Name)
	case now > was:
		message = fmt.Sprintf("requests of %s for %s no longer fall back to other endpoints", result.TheSubject, worst.Name)
	case p.MaxShift != nil:
		message += ", but the limit is " + phrase.ExactPercent(*p.MaxShift)
	}
	reason := result.NewReason(result.ReasonShift, r.Name, r.FirstComputedChange(), message)
	return []result.Reason{reason.WithFigure(largest).ForReview(result.CheckCapacity)}
}
