package impact

import (
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// isSilent reports whether a filter chain has no filter that could answer. Envoy accepts such a chain.
func isSilent(ch *deployment.Chain) bool {
	if ch.Filters == nil {
		return false
	}
	return len(ch.Filters.GetFilters()) == 0 || route.AnswersNothing(ch.HTTP)
}

// checkSilenced fails the gate if a filter chain loses all its network or HTTP filters, as when its file is cut off.
func (r *Result) checkSilenced(was, now *chain) {
	if was.isSilent || !now.isSilent || len(r.Changes) == 0 {
		return
	}

	reason := newReason(reasonFailures, r.Name, r.Changes[0], theSubject+" has no filter left to answer its requests")
	r.edit, r.wholeEdit = reason.group(), true
	r.addReason(reason.causedBy(r.edit))
}
