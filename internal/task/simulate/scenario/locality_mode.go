package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// noteCheckedMode says which of the two locality modes of a result the ranked failures apply to.
func (o *Outcome) noteCheckedMode(subjects []Subject) {
	hasSeveralLocalities := func(p simulate.Priority) bool { return len(p.Localities) > 1 }
	for i, r := range o.Results {
		// Even equal weights make a difference once an endpoint fails.
		mayDiffer := r.LocalityWeighted != nil || slices.ContainsFunc(r.Priorities, hasSeveralLocalities)
		if s := subjects[i]; o.plan.Failures != "" && mayDiffer && s.lacksLocalityMode(r, s.Options) {
			r.AddNotes(diag.Note{Code: "checked-mode", Text: "Envoy's figures ignore locality weights; add --locality-weighted to use them"})
		}
	}
}

// WeightingError means that the limits cannot be decided, because they depend on whether an unknown cluster uses locality weights.
type WeightingError struct {
	name     string
	weighted bool // the problem occurs with the weights, and not without them
	problem  string
}

func (e *WeightingError) Error() string {
	mode := "without"
	if e.weighted {
		mode = "with"
	}
	return fmt.Sprintf("%s: the answer depends on whether the cluster uses locality weights; only %s them, %s", e.name, mode, e.problem)
}

// compareWeightings checks the limits of a result without a cluster again, with locality weights. It returns nil if both weightings
// pass or both fail. Equal shares prove nothing, because a failure can make them differ.
func (o *Outcome) compareWeightings(ctx context.Context, scope *assertion.Scope, s Subject, r *simulate.Result, unweighted []Violation) (*WeightingError, error) {
	if !o.plan.hasLimits() || !s.lacksLocalityMode(r, s.Options) {
		return nil, nil
	}

	result, resultContext, err := o.plan.rerun(ctx, s, *s.Options.WithLocalityWeights())
	if errors.Is(err, lb.ErrLimit) { // fewer failures are alike with the weights
		return &WeightingError{name: r.Name, weighted: true, problem: "there are too many failures to check"}, nil
	}
	if err != nil || !hasShares(result) {
		return nil, err
	}
	result.LocalityWeighted, result.Notes = r.LocalityWeighted, r.Notes // assertions may read the fields

	weighted, err := o.plan.check(scope, result, resultContext)
	switch {
	case err != nil && len(unweighted) == 0:
		return &WeightingError{name: r.Name, weighted: true, problem: "an assertion cannot be evaluated"}, nil
	case len(weighted) > 0 && len(unweighted) == 0:
		return &WeightingError{name: r.Name, weighted: true, problem: weighted[0].withFirstDetail()}, nil
	case err == nil && len(weighted) == 0 && len(unweighted) > 0:
		return &WeightingError{name: r.Name, problem: unweighted[0].withFirstDetail()}, nil
	}
	return nil, nil
}

func (v Violation) withFirstDetail() string {
	if len(v.Details) == 0 {
		return v.Message
	}
	return v.Message + " (" + v.Details[0] + ")"
}
