package scenario

import (
	"github.com/edsctl/edsctl/internal/engine/assertion"
	"github.com/edsctl/edsctl/internal/engine/labelshare"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// checkOtherLibraries applies the assertions and MaxFailed to the further libraries of gRPC whose shares differ from those of a
// result. Capacity and failures are computed only for the first library, so they are taken from it.
func (p *Plan) checkOtherLibraries(scope *assertion.Scope, r *simulate.Result, c ResultContext) (all []Violation, _ error) {
	for _, other := range r.Others {
		own := *other
		own.Capacity, own.Failures, own.Labels = r.Capacity, r.Failures, labelshare.Of(other)
		violations, err := p.check(scope, &own, &c)
		if err != nil {
			return nil, err
		}
		all = append(all, violations...)
	}
	return all, nil
}
