package scenario

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Follow returns the subject for other requests to the same cluster.
func (s Subject) Follow(arrival route.Arrival) Subject {
	s.Simulate = s.SimulatorFor(arrival)
	s.followed = arrival
	if s.Unedited != nil {
		s.Unedited = new(s.Unedited.Follow(arrival))
	}
	return s
}

// limitsForEach returns a plan with the limits that must hold for each of a subject's arrivals.
func (p *Plan) limitsForEach(s Subject) *Plan {
	if len(s.Arrivals.List) < 2 {
		return &Plan{}
	}

	limits := &Plan{Failures: p.Failures, MaxFailed: p.MaxFailed, Assertions: p.Assertions, WhatIfs: p.WhatIfs}
	if s.Arrivals.FirstIsArbitrary { // otherwise the rate is that of the default route
		limits.Capacity = p.Capacity
	}
	limits.onlyLimits = len(limits.Assertions) == 0
	return limits
}

// chooseArrivals returns the subjects for the requests that a report has to show. It returns nil if the outcome has those.
func (o *Outcome) chooseArrivals(ctx context.Context, subjects []Subject) (chosen []Subject, err error) {
	scope := o.scope()
	for i, s := range subjects {
		limits := o.plan.limitsForEach(s)
		if !limits.hasLimits() || !hasShares(o.Results[i]) {
			continue
		}

		arrival, isOther, err := limits.chooseArrival(ctx, scope, s, o.Results[i], o.contexts[i])
		if err != nil {
			return nil, err
		}
		if !isOther {
			continue
		}

		if chosen == nil {
			chosen = slices.Clone(subjects)
		}
		chosen[i] = s.Follow(arrival)
		if !s.Arrivals.FirstIsArbitrary {
			chosen[i].usual = o.Results[i]
		}
	}
	return chosen, nil
}

// chooseArrival returns the first arrival that gets requests and breaks a limit, or else the first that keeps the limits.
// isOther is false if that is the subject's own, which has the given result.
func (p *Plan) chooseArrival(ctx context.Context, scope *assertion.Scope, s Subject, r *simulate.Result, c ResultContext) (_ route.Arrival, isOther bool, _ error) {
	options := ValidateOnce(s.Options)
	if p.onlyLimits {
		options = sharesOnly(options)
	}
	if p.onlyLimits && p.Failures == "" {
		options.OnlySubset = &labelindex.Cache{}
	}

	if !s.Arrivals.FirstIsArbitrary {
		s.usual = r
	}

	var keepers []int
	resultContext := &c
	for i, arrival := range s.Arrivals.List {
		if i > 0 {
			var err error
			if r, resultContext, err = p.rerun(ctx, s.Follow(arrival), *options); err != nil {
				return nil, false, err
			}
		}

		violations, err := p.check(scope, r, resultContext)
		if err != nil {
			return nil, false, err
		}
		if len(violations) == 0 {
			keepers = append(keepers, i)
		} else if reachable, found := arrival.Reachable(); found {
			return reachable, i > 0, nil
		}
	}

	if len(keepers) == 0 {
		return nil, false, nil
	}
	return s.Arrivals.List[keepers[0]], keepers[0] > 0, nil
}

// noteOtherArrivals says which limits of a run that passes also hold for the requests that it does not show.
func (o *Outcome) noteOtherArrivals(subjects []Subject) {
	for i, r := range o.Results {
		checked := o.plan.limitsForEach(subjects[i])
		if !checked.hasLimits() || !hasShares(r) {
			continue
		}

		limits := "every limit and assertion"
		switch {
		case checked.onlyLimits && checked.Capacity == 0:
			limits = "--max-failed"
		case checked.Capacity < o.plan.Capacity:
			limits = "every check except --capacity"
		}
		r.AddNotes(diag.Notef("subsets-checked", "%s also holds for the routes that these shares leave out", limits))
	}
}
