package routes

import (
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// isSilent reports whether a filter chain has no filter that could answer. Envoy accepts such a chain.
func isSilent(ch *deployment.Chain) bool {
	if ch.Filters == nil {
		return false
	}
	return len(ch.Filters.GetFilters()) == 0 || route.AnswersNothing(ch.HTTP)
}

// checkSilenced fails the gate if a filter chain loses all its network or HTTP filters, as when its file is cut off.
func checkSilenced(r *result.Result, was, now *chain) {
	if was.isSilent || !now.isSilent || len(r.Changes) == 0 {
		return
	}

	reason := result.NewReason(result.ReasonFailures, r.Name, r.Changes[0], result.TheSubject+" has no filter left to answer its requests")
	r.Edit, r.WholeEdit = reason.Group(), true
	r.AddReason(reason.CausedBy(r.Edit))
}
