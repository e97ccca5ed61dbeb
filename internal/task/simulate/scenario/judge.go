package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// judge sets Violations, Failure, Undecided and Unmatched.
func (o *Outcome) judge(ctx context.Context, subjects []Subject) error {
	o.noteCheckedMode(subjects) // first, because assertions may read the notes

	scope := o.scope()
	for i, r := range o.Results {
		if !hasShares(r) {
			continue
		}
		violations, err := o.plan.check(scope, r, &o.contexts[i])
		if err != nil {
			return err
		}

		if len(violations) == 0 {
			if violations, err = o.plan.checkOtherLibraries(ctx, scope, subjects[i]); err != nil {
				return recheckError{err}
			}
		}

		disagreement, err := o.compareWeightings(ctx, scope, subjects[i], r, violations)
		switch {
		case err != nil:
			return recheckError{err}
		case disagreement != nil:
			o.Undecided = cmp.Or(o.Undecided, disagreement)
			o.contexts[i].IsUndecided = true
		default:
			o.Violations = append(o.Violations, violations...)
		}
	}

	underLoad, err := o.busyViolations(ctx, subjects)
	if err != nil {
		return recheckError{err}
	}
	o.Violations = append(o.Violations, underLoad...)
	o.noteExemptions()

	o.Failure = o.firstFailure()
	if o.Failure != "" {
		o.Undecided = nil
	}
	if o.Failure != "" || o.Undecided != nil {
		return nil
	}

	o.Unmatched = o.unmatchedIn(scope)
	o.notePartialFailures(subjects)
	o.noteOtherArrivals(subjects)
	o.confirmAssertions()
	return o.checkTraced(subjects)
}

// confirmAssertions sets ResultContext.AssertionsHold in a run that passes.
func (o *Outcome) confirmAssertions() {
	isUnmatched := func(a *assertion.Assertion) bool { return len(o.Unmatched[a]) > 0 }
	if slices.ContainsFunc(o.plan.Assertions, isUnmatched) {
		return
	}
	for i, r := range o.Results {
		o.contexts[i].AssertionsHold = hasShares(r)
	}
}

func (p *Plan) hasLimits() bool { return len(p.Assertions) > 0 || p.Capacity > 0 || p.MaxFailed != nil }

// rerun computes what the limits need for a subject with other options.
func (p *Plan) rerun(ctx context.Context, s Subject, options simulate.Options) (*simulate.Result, *ResultContext, error) {
	options.Cache = nil // its results share their endpoints
	s.Options = &options

	plan := &Plan{Failures: p.Failures, Capacity: p.Capacity, MaxFailed: p.MaxFailed, WhatIfs: p.WhatIfs, onlyLimits: p.onlyLimits}
	out := Outcome{contexts: make([]ResultContext, 1)}
	analyses, err := plan.simulateAll(ctx, []Subject{s}, &out)
	if err != nil {
		return nil, nil, err
	}
	return out.Results[0], &out.contexts[0], plan.analyze(ctx, analyses)
}

func (o *Outcome) firstFailure() string {
	const failed = "the simulation failed: "
	results := o.Reported()
	switch i := slices.IndexFunc(results, Rejected); {
	case i >= 0:
		return failed + fmt.Sprintf("%s (%s): the client does not accept it", results[i].Name, results[i].Client)
	case len(o.obstacleNotes()) > 0:
		return failed + "the client rejects the configuration around an assignment"
	case len(o.Violations) > 0:
		return failed + o.Violations[0].String()
	}
	return ""
}

// Reported returns the results that a report lists. A sweep takes the place of its result.
func (o *Outcome) Reported() []*simulate.Result {
	if o.plan.Sweep != nil {
		return o.NotSwept
	}
	return o.Results
}

// recheckError occurred under load or with locality weights, after the same plan had worked without them.
type recheckError struct{ error }

func (e recheckError) Unwrap() error { return e.error }

// IsMistake reports whether an error of Plan.Run means that the plan or the what-ifs do not fit the subjects.
func IsMistake(err error) bool {
	return err != nil && !errors.Is(err, lb.ErrLimit) && !errors.As(err, new(recheckError))
}
