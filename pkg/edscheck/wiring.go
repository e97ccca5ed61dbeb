package edscheck

import (
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// SimulationOptions returns a copy of base, which may be nil, that makes a simulation of r agree with its validation under
// v: both use the same Envoy version and environment, and a rejected assignment receives no traffic.
func SimulationOptions(r *eds.Resource, v validate.Options, base *simulate.Options) *simulate.Options {
	validator := obstacle.Validator{Options: v, Source: r.Source}
	out := validator.SimulationOptions(base)
	out.Judge = validator.Whole
	return out
}
