package edscheck

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// SimulationOptions returns a copy of base, which may be nil, that makes a simulation of r agree with its validation under
// v: both use the same Envoy version and environment, and a rejected assignment receives no traffic.
//
// The verdicts are in the result's Check, which a program may call, wrap or replace. edsctl's own simulations use Judge.
func SimulationOptions(r *eds.Resource, v validate.Options, base *simulate.Options) *simulate.Options {
	validator := obstacle.Validator{Options: v, Source: r.Source}
	out := validator.SimulationOptions(base)
	out.Judge = nil
	out.Check = func(r *eds.Resource) (verdicts [len(diag.Clients)]diag.Verdict) {
		for client, d := range validator.Whole(r) {
			verdicts[client] = d.Verdict
		}
		return verdicts
	}
	return out
}
