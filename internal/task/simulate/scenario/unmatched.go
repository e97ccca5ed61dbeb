package scenario

import (
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// unmatchedChanges returns an error for each what-if, or member of its list, that selects no endpoint in any result.
func unmatchedChanges(results []*simulate.Result) error {
	results = slices.DeleteFunc(slices.Clone(results), func(r *simulate.Result) bool { return r.Verdict == diag.NotApplicable })
	if len(results) == 0 {
		return nil
	}

	var errs []error
	for _, first := range results[0].Missed {
		errs = append(errs, missedInAll(results, func(r *simulate.Result) error {
			for _, m := range r.Missed {
				if m.Change == first.Change && selector.Unmatched(m.Err) == selector.Unmatched(first.Err) {
					return m.Err
				}
			}
			return nil
		}))
	}
	return errors.Join(errs...)
}

// unmatchedSweep is unmatchedChanges for the selector of a sweep.
func unmatchedSweep(s selector.Selector, out *Outcome) error {
	results := slices.DeleteFunc(slices.Clone(out.Results), func(r *simulate.Result) bool { return slices.Contains(out.NotSwept, r) })

	var errs []error
	for _, member := range selector.Members(s) {
		errs = append(errs, missedInAll(results, func(r *simulate.Result) error {
			_, err := r.Share(member)
			return err
		}))
	}
	return errors.Join(errs...)
}

// missedInAll returns the most helpful of the misses, if every result has one.
func missedInAll(results []*simulate.Result, missIn func(*simulate.Result) error) error {
	var best error
	for _, r := range results {
		miss := missIn(r)
		if miss == nil {
			return nil
		}

		isBetter := selector.HasCorrection(miss) && !selector.HasCorrection(best)
		if best == nil || isBetter {
			best = fmt.Errorf("%s: %w", r.Name, miss)
		}
	}
	return best
}
