package validateview

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/view/layout"
	"github.com/edsctl/edsctl/internal/view/report"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// forToday returns the validation with the verdicts of today's clients, which are the only ones to report under their names.
func (v *Validation) forToday() *Validation {
	today := *v
	today.Resources = grouping.Map(v.Resources, validate.Resource.ForToday)
	return &today
}

// closingVerdicts says what the selected clients do. If the input passes by another API than theirs, it ends by saying so.
func (v *Validation) closingVerdicts() (text layout.Spans) {
	today, validity := v.forToday(), v.validityByAPI()
	unchecked := ""
	for _, client := range v.Clients {
		if validity != "" && today.refusal(client) != "" { // todaysRefusals has it
			unchecked = cmp.Or(unchecked, v.notChecked(client))
			continue
		}
		text = append(text, today.tally(client, v.Count(diag.Error) > 0)...)
	}
	if validity == "" {
		return text
	}

	subject := "The input"
	if len(v.Resources) == 1 && !v.hasParts() {
		subject = "It"
	}
	return append(text, layout.Span{Text: fmt.Sprintf(" %s is %s%s.", subject, validity, unchecked)})
}

// todaysRefusals comes before the summary of an input that passes only by another API. For any other, it returns "".
func (v *Validation) todaysRefusals() string {
	if v.validityByAPI() == "" {
		return ""
	}

	today := v.forToday()
	var sentences []string
	for _, client := range v.Clients {
		if refusal := today.refusal(client); refusal != "" {
			sentences = append(sentences, fmt.Sprintf("Today's %s %s%s.", report.ClientTitle(client.String()), refusal, today.lackedAPI(client)))
		}
	}
	return strings.Join(sentences, " ")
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
			return fmt.Sprintf("; it no longer has the %s API", r.APIVersion)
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
