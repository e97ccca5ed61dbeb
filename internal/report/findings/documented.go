package findings

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// forToday returns the validation with the verdicts of today's clients, which are the only ones to report under their names.
func (v *Validation) forToday() *Validation {
	today := *v
	today.Resources = grouping.Map(v.Resources, validate.Resource.ForToday)
	return &today
}

// closingVerdict says what a client does with the input. It is empty if todaysRefusals says so.
func (v *Validation) closingVerdict(client diag.Client) layout.Spans {
	today := v.forToday()
	var tally layout.Spans
	if v.validityByAPI() == "" || today.refusal(client) == "" {
		tally = today.tally(client, v.Count(diag.Error) > 0)
	}

	switch outage := v.outage(client); {
	case outage == "":
		return tally
	case isBlank(tally) || today.countVerdicts(client, diag.NotApplicable) == today.countFor(client):
		return layout.Plain(report.ClientTitle(client.String()) + " " + outage)
	case today.refusal(client) == "":
		return append(tally, layout.Span{Text: " but " + outage})
	default:
		return append(tally, layout.Span{Text: " and " + outage})
	}
}

// validityClause says that the input passes by another API than that of today's clients. For any other input, it returns "".
func (v *Validation) validityClause() string {
	validity := v.validityByAPI()
	switch {
	case validity == "":
		return ""
	case len(v.Resources) == 1 && !v.hasParts():
		return "It is " + validity
	}
	return "The input is " + validity
}

// todaysRefusals has a sentence for each client that refuses an input which passes only by another API.
func (v *Validation) todaysRefusals() (sentences []string) {
	if v.validityByAPI() == "" {
		return nil
	}

	today := v.forToday()
	for _, client := range v.Clients {
		if refusal := today.refusal(client); refusal != "" {
			sentences = append(sentences, fmt.Sprintf("Today's %s %s%s.", report.ClientTitle(client.String()), refusal, today.lackedAPI(client)))
		}
	}
	return sentences
}

var refusalVerbs = []struct {
	verdict diag.VerdictKind
	verb    string
}{{diag.Rejected, "would reject"}, {diag.Crashes, "would crash on"}, {diag.Ignored, "would ignore"}, {diag.Unknown, "might not accept"}}

// refusal returns a text such as "would reject this assignment", or "" if the client refuses nothing.
func (v *Validation) refusal(client diag.Client) string {
	var clauses []string
	for _, r := range refusalVerbs {
		if parts := v.partsWith(client, r.verdict); parts != "" {
			clauses = append(clauses, r.verb+" "+parts)
		}
	}
	return strings.Join(clauses, ", and ")
}

// partsWith names what has a verdict, or returns "".
func (v *Validation) partsWith(client diag.Client, verdict diag.VerdictKind) string {
	if v.hasParts() {
		byVerdict, _ := v.unaccepted(client)
		return strings.Join(countParts(byVerdict[verdict], v.Coverage.Checked), " and ")
	}

	n := v.countVerdicts(client, verdict)
	switch {
	case n == 0:
		return ""
	case len(v.Resources) == 1:
		return "this assignment"
	}
	return escape.Count(n, "assignment")
}

// lackedAPI returns a clause if a client refuses a resource for the version of its type, or else "".
func (v *Validation) lackedAPI(client diag.Client) string {
	for i := range v.Resources {
		if r := &v.Resources[i]; r.Verdicts[client].Rule == "v2-type" && isOldVersion(r.APIVersion) {
			return fmt.Sprintf(", because it no longer has the %s API", r.APIVersion)
		}
	}
	return ""
}

func isOldVersion(version envoyapi.APIVersion) bool {
	return version == envoyapi.V2 || version == envoyapi.V3Alpha
}

// validityByAPI completes "It is" if the input passes by another API than that of today's clients. Otherwise it returns "".
func (v *Validation) validityByAPI() string {
	if v.Count(diag.Error) > 0 {
		return ""
	}

	claim := ""
	for i := range v.Resources {
		r := &v.Resources[i]
		switch kind := v.verdictByAPI(r).Kind; {
		case kind == diag.NotApplicable:
		case kind != diag.Accept:
			return ""
		case r.AsDocumented:
			claim = "valid as the API documents it"
		case r.Today != nil && isOldVersion(r.APIVersion):
			claim = fmt.Sprintf("valid for the %s API", r.APIVersion)
		}
	}
	return claim
}

// verdictByAPI returns the first refusal by a selected client, supposing that it implements the API by which r was judged.
func (v *Validation) verdictByAPI(r *validate.Resource) diag.Verdict {
	verdict := r.Verdicts[diag.Envoy]
	for _, client := range v.clientsOf(r) {
		if own := r.Verdicts[client]; own.Kind == diag.Accept {
			verdict = own
		} else if own.Kind != diag.NotApplicable {
			return own
		}
	}
	return verdict
}
