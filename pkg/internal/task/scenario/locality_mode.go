package scenario

import (
	"context"
	"errors"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/simulate/assertion"
)

// noteCheckedMode says which of the two locality modes of a result the failures and the checks apply to.
func (o *Outcome) noteCheckedMode(subjects []Subject) {
	hasSeveralLocalities := func(p simulate.Priority) bool { return len(p.Localities) > 1 }
	for i, r := range o.Results {
		s := subjects[i]
		// Even equal weights make a difference once an endpoint fails.
		mayDiffer := r.LocalityWeighted != nil || slices.ContainsFunc(r.Priorities, hasSeveralLocalities)

		switch {
		case !s.lacksLocalityMode(r, s.Options):
		case o.plan.Failures != "" && mayDiffer:
			r.AddNotes(unweightedFailuresNote())
		case o.plan.hasLimits() && r.LocalityWeighted != nil:
			r.AddNotes(exitCodeNote())
		}
	}
}

func unweightedFailuresNote() diag.Note {
	return diag.Note{Code: "checked-mode", Text: "Envoy's figures ignore locality weights; add --locality-weighted to use them"}
}

func exitCodeNote() diag.Note {
	return diag.Note{Code: "checked-mode", Text: "locality weights do not decide the exit code; for that, add --locality-weighted"}
}

func uncheckedFailuresNote() diag.Note {
	return diag.Note{Code: "checked-mode", Text: "a locality-weighted cluster is not checked by --failures; to check it, add --locality-weighted"}
}

// weightedViolations returns the limits and assertions that a result without a cluster breaks only with locality weights.
// known are those that it breaks by default. Equal shares prove nothing, because a failure can make them differ.
func (o *Outcome) weightedViolations(ctx context.Context, scope *assertion.Scope, s Subject, r *simulate.Result, known []Violation) ([]Violation, error) {
	if !o.plan.hasLimits() || !s.lacksLocalityMode(r, s.Options) {
		return nil, nil
	}

	weighted, resultContext, err := o.plan.rerun(ctx, s, *s.Options.WithLocalityWeights())
	if errors.Is(err, ErrLimit) { // fewer failures are alike with the weights, which must not change the exit code
		r.AddNotes(uncheckedFailuresNote())
		return nil, nil
	}
	if err != nil || !hasShares(weighted) {
		return nil, err
	}
	weighted.LocalityWeighted, weighted.Notes = r.LocalityWeighted, r.Notes // assertions may read the fields

	var found []Violation
	for one := range slices.Chunk(o.plan.Assertions, 1) {
		// An expression may fail to evaluate only with the weights, which must not change the exit code either.
		if violations, err := falseAssertions(scope, one, weighted); err == nil {
			found = append(found, violations...)
		}
	}
	found = append(found, o.plan.checkLimits(weighted, resultContext)...)
	found = slices.DeleteFunc(found, func(v Violation) bool { return slices.ContainsFunc(known, v.breaksSameLimit) })

	for i := range found {
		found[i].Message = "with locality weights, " + found[i].Message
	}
	if len(found) > 0 {
		r.AddNotes(exitCodeNote())
	}
	return found, nil
}

func (v Violation) breaksSameLimit(other Violation) bool {
	return v.kind == other.kind && v.assertion == other.assertion
}
