package scenario

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// IsPartialFailure reports whether a what-if fails a number or a part of the endpoints that it selects.
func IsPartialFailure(c simulate.Change) bool {
	isPart := c.Percent != nil && *c.Percent < 100
	return c.Kind == simulate.Fail && (isPart || c.Count != nil)
}

// notePartialFailures qualifies the limits of a run that passes, if a what-if could have failed other endpoints.
func (o *Outcome) notePartialFailures(subjects []Subject) {
	for i, r := range o.Results {
		if o.plan.hasLimits() && choseFailures(subjects[i].Options.Changes, r) {
			r.AddNotes(diag.Note{Code: "one-choice", Text: "the limit holds for this choice of failed endpoints; to try others, name them in --fail"})
		}
	}
}

func choseFailures(changes []simulate.Change, r *simulate.Result) bool {
	sparesSome := func(c simulate.Change) bool {
		isSpared := func(e simulate.Endpoint) bool { return !e.Failed && c.Selector.Match(r.Definition(&e)) }
		return IsPartialFailure(c) && slices.ContainsFunc(r.Endpoints, isSpared)
	}
	hasFailed := func(e simulate.Endpoint) bool { return e.Failed }
	return slices.ContainsFunc(changes, sparesSome) && slices.ContainsFunc(r.Endpoints, hasFailed)
}
