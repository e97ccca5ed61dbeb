package policy

import (
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
)

// complain puts what decode.FromStruct says before the refusals of the policy. There are none of values that were not read.
func (p *Config) complain(bad *diag.Problem) {
	if bad == nil {
		return
	}
	r := valuesRefusal(bad, p.Path.Field("value"))
	if !r.Unknown {
		p.Refusals = nil
	}
	p.Refusals = append([]Refusal{r}, p.Refusals...)
}

// valuesRefusal is the refusal for what decode.FromStruct says of values at a path.
func valuesRefusal(bad *diag.Problem, at diag.Path) Refusal {
	return Refusal{Rule: bad.Rule, Path: at.Join(bad.Path), Thrown: true, Unknown: decode.IsUnknownName(bad.Rule), Message: bad.Envoy.Message, Words: bad.Message}
}
