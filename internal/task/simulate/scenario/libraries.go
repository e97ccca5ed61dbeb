package scenario

import (
	"context"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/pkg/diag"
)

// checkOtherLibraries applies the assertions and limits to each selected library of gRPC but the first, which gives the result.
func (p *Plan) checkOtherLibraries(ctx context.Context, scope *assertion.Scope, s Subject) (all []Violation, _ error) {
	if s.Client != diag.GRPC || !p.hasLimits() {
		return nil, nil
	}

	for _, library := range s.Options.Libraries.Selected()[1:] {
		r, c, err := p.rerun(ctx, s, *s.Options.ForLibrary(library))
		if err != nil {
			return nil, err
		}
		if !hasShares(r) {
			continue
		}

		violations, err := p.check(scope, r, c)
		if err != nil {
			return nil, err
		}
		r.Client = library.String() // only now, because an assertion may test the client
		all = append(all, violations...)
	}
	return all, nil
}
