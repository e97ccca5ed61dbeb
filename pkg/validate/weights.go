package validate

import (
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ignoredWeights keeps, for each client, the first problem of each kind about weights that it does not use as written.
type ignoredWeights [len(diag.Clients)]coverage.IgnoredWeights

func (w *ignoredWeights) consider(r *ruled) {
	for _, client := range diag.Clients {
		var kept *coverage.Reason
		switch r.Rule {
		case "locality-weight-ignored", "locality-weight-without-locality", "subset-locality-weights":
			kept = &w[client].Localities
		case "endpoint-weight-ignored":
			kept = &w[client].Endpoints
		case "locality-duplicate":
			kept = &w[client].Merged
		default:
			return
		}
		effect := r.outcomes[client].Effect
		if isIgnored := effect == diag.Ignore || effect == diag.Rewrite; isIgnored && kept.Rule == "" {
			*kept = coverage.Reason{Rule: r.Rule, Message: r.Message}
		}
	}
}
