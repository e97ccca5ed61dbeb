package scenario

import (
	"context"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// busyViolations returns the assertions and capacity checks that pass for idle hosts and fail under load. It adds those
// assertions to the contexts.
func (o *Outcome) busyViolations(ctx context.Context, subjects []Subject) ([]Violation, error) {
	assertions := o.plan.Assertions
	if len(assertions) == 0 && o.plan.Capacity == 0 {
		return nil, nil
	}

	scope := o.scope()
	var out []Violation
	for i, r := range o.Results {
		if !dependsOnLoad(r) || subjects[i].usual != nil {
			continue
		}

		options := *subjects[i].Options
		options.Busy = true
		busy, _, err := o.plan.rerun(ctx, subjects[i], options)
		if err != nil {
			return nil, err
		}
		for j := range min(len(r.Endpoints), len(busy.Endpoints)) { // assertions may read the field
			busy.Endpoints[j].BusyShare = r.Endpoints[j].BusyShare
		}

		if len(overloads(r)) == 0 {
			out = append(out, overloadViolations(busy)...)
		}

		outcomes, err := scope.Evaluate(assertions, r)
		if err != nil {
			return nil, err
		}
		for j, idle := range outcomes {
			// An expression may fail to evaluate only under load, which must not change the exit code.
			if found, err := falseAssertions(scope, assertions[j:j+1], busy); idle.Holds && err == nil {
				out = append(out, found...)
				o.contexts[i].FalseAssertions = append(o.contexts[i].FalseAssertions, assertionsOf(found)...)
			}
		}
	}

	for i := range out {
		out[i].Message = "under load, " + out[i].Message
	}
	return out, nil
}

// dependsOnLoad reports whether the load changes a result, or may change one of its failures.
func dependsOnLoad(r *simulate.Result) bool {
	mayUseStandby := len(r.Failures) > 0 && strings.Contains(r.Policy, "least_request")
	return slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool {
		weightedStandby := mayUseStandby && e.Weight != r.Endpoints[0].Weight
		return e.BusyShare > 0 || weightedStandby
	})
}
