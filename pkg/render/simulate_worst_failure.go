package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// worstFailure sums up the ranking of failures: first the requests that fail, and then the load on the survivors.
func worstFailure(r *simulate.Result) (p problem) {
	if len(r.Failures) == 0 {
		return p
	}
	first := r.Failures[0]
	costliest := slices.MaxFunc(r.Failures, func(a, b simulate.Failure) int { return cmp.Compare(a.FailUnreported, b.FailUnreported) })
	if costliest.FailUnreported < first.FailUnreported+roundingError {
		costliest = first
	}
	lost, unreported := first.Lost+first.ToDead, costliest.FailUnreported
	failsUntilMarked := unreported > lost+r.Dropped+roundingError
	untilMarked := describePortions(r, []portion{{unreported, "fail until it is marked down"}})
	worstCase := fmt.Sprintf("if %s fails (%s), ", first.Name, describeRank(r.Failures))
	otherCase := ""
	if costliest.Name != first.Name {
		otherCase = fmt.Sprintf("if %s fails, ", costliest.Name)
	}
	switch {
	case lost > 0:
		p.severity, p.status = mayFail+lost, "one failure can lose requests"
		p.details = worstCase + describePortions(r, []portion{{first.Lost, "find no endpoint"}, {first.ToDead, "go to failed hosts"}})
		if failsUntilMarked {
			p.details += "; " + otherCase + untilMarked
		}
	case failsUntilMarked && otherCase == "":
		p.details = worstCase + untilMarked + "; then " + survivorLoad(r, first)
	case failsUntilMarked:
		p.details = fmt.Sprintf("if %s fails (the most errors), %s; if %s fails (the highest load), %s",
			costliest.Name, untilMarked, first.Name, survivorLoad(r, first))
	case first.Hottest != nil && first.Untraced == 0 && r.Capacity == nil:
		p.details = worstCase + "no " + unitOf(r) + " are lost once that is detected, and " + survivorLoad(r, first)
	default:
		p.details = worstCase + survivorLoad(r, first)
	}

	hottest := hottestFailure(r)
	if lost > 0 && r.Capacity != nil && hottest.Hottest != nil { // without a loss, it is the worst case
		p.details += fmt.Sprintf("; if %s fails, %s", hottest.Name, survivorLoad(r, hottest))
	}
	if hottest.Overloaded > 0 {
		p = p.and(problem{severity: mayOverload + min(survivorShare(hottest), 1), status: "one failure can overload a host"})
	}
	if failsUntilMarked {
		p = p.and(problem{severity: mayFailUnreported + unreported, status: "a failure can lose requests until hosts are marked down"})
	}
	return p
}

// describeRank says whether the first of the ranked failures is the only one that is so bad.
func describeRank(failures []simulate.Failure) string {
	first := failures[0]
	ties := len(first.Equivalent)
	for _, f := range failures[1:] {
		losesAsMany := isSameShare(f.Lost+f.ToDead, first.Lost+first.ToDead) && isSameShare(f.FailUnreported, first.FailUnreported)
		if losesAsMany && isSameShare(survivorShare(f), survivorShare(first)) {
			ties += 1 + len(f.Equivalent)
		}
	}

	if ties == 0 {
		return "the worst case"
	}
	return fmt.Sprintf("the worst case, tied with %d more", ties)
}

func isSameShare(a, b float64) bool { return math.Abs(a-b) <= roundingError }

func survivorLoad(r *simulate.Result, f simulate.Failure) string {
	if f.Hottest == nil {
		return "no request reaches an endpoint"
	}
	if r.Capacity != nil {
		return describeCapacity(r, f.Hottest.Share, f.Overloaded)
	}
	return fmt.Sprintf("the hottest survivor, %s, gets %s", f.Hottest.Address, loadWithUnit(r, f.Hottest.Share))
}
