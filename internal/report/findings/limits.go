package findings

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

const maxUncheckedNames = 4

// limits returns a line for each thing that the verdicts of the clients do not cover.
func (v *Validation) limits() (lines []string) {
	for _, client := range v.Clients {
		if v.countVerdicts(client, diag.NotApplicable) == v.countFor(client) { // it has no verdict to limit
			continue
		}

		title := report.ClientTitle(client.String())
		label := "not checked: "
		if len(v.Clients) > 1 {
			label = "not checked for " + title + ": "
		}
		if names := v.unchecked(client); len(names) > 0 {
			lines = append(lines, label+escape.Line(phrase.List(names, maxUncheckedNames)))
		}
		if parts := v.partsWithoutResult(client); parts != "" {
			lines = append(lines, "There is no "+title+" result for "+parts+".")
		}
	}
	return lines
}

func (v *Validation) unchecked(client diag.Client) []string {
	if client == diag.GRPC {
		return v.Coverage.UncheckedGRPC
	}
	return v.Coverage.Unchecked
}

// partsWithoutResult returns a text such as "2 listeners", or "".
func (v *Validation) partsWithoutResult(client diag.Client) string {
	if !v.lacksResults(client) {
		return ""
	}
	if !v.hasParts() {
		return escape.Count(v.countVerdicts(client, diag.NotApplicable), "resource")
	}

	byVerdict, _ := v.unaccepted(client)
	return phrase.And(countParts(byVerdict[diag.NotApplicable], v.Coverage.Checked))
}

// lacksResults reports whether a client has no verdict on a resource that is meant for it.
func (v *Validation) lacksResults(client diag.Client) bool {
	return slices.ContainsFunc(v.Resources, func(r validate.Resource) bool {
		return r.Verdicts[client].Kind == diag.NotApplicable && !v.isForOtherClient(&r, client)
	})
}

// isForOtherClient reports whether only another client of the run gets a resource, as Envoy does a bootstrap.
func (v *Validation) isForOtherClient(r *validate.Resource, client diag.Client) bool {
	if r.Subjects[client].Unselected {
		return true
	}

	envoyHasResult := slices.Contains(v.clientsOf(r), diag.Envoy) && r.Verdicts[diag.Envoy].Kind != diag.NotApplicable
	return envoyHasResult && r.Verdicts[client].Kind == diag.NotApplicable
}
