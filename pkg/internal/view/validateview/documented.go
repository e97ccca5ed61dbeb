package validateview

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/validate"
)

// forToday returns the validation with the verdicts of today's clients, which are the only ones to report under their names.
func (v *Validation) forToday() *Validation {
	today := *v
	today.Resources = grouping.Map(v.Resources, validate.Resource.ForToday)
	return &today
}

// validityByAPI returns a sentence if the input passes by another API than that of today's clients, or else "".
func (v *Validation) validityByAPI(hasErrors bool) string {
	if hasErrors {
		return ""
	}

	claim := ""
	for i := range v.Resources {
		r := &v.Resources[i]
		switch kind := v.verdictByAPI(r).Kind; {
		case kind == diag.NotApplicable:
		case kind != diag.Accept:
			return ""
		case r.AsDocumented && r.ForToday().Verdicts[diag.Envoy].Rule == "v2-type":
			claim = fmt.Sprintf(" The input is valid as the API documents it, but today's Envoy no longer has the %s API.", r.APIVersion)
		case r.AsDocumented:
			claim = " The input is valid as the API documents it."
		case r.Today != nil && slices.Contains([]eds.APIVersion{eds.V2, eds.V3Alpha}, r.APIVersion):
			claim = fmt.Sprintf(" The response is valid for the %s API, which today's Envoy no longer has.", r.APIVersion)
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
