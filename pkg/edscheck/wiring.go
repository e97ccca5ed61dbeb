package edscheck

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// SimulationOptions returns a copy of base, which may be nil, that makes a simulation of r agree with its validation under
// v: both use the same Envoy version and environment, and a rejected assignment receives no traffic.
func SimulationOptions(r *eds.Resource, v validate.Options, base *simulate.Options) *simulate.Options {
	var out simulate.Options
	if base != nil {
		out = *base
	}
	out.EnvoyVersion, out.Getenv = v.EnvoyVersion, v.Getenv
	out.Check = func(simulated *eds.Resource) [len(diag.Clients)]diag.Verdict {
		options := v
		options.CustomTypes = []string{"*"} // a third-party type does not stop a simulation
		options.MaxFindings = 1             // only the verdicts are used
		if simulated.Source != r.Source {   // for gRPC, a bootstrap's assignment is simulated as if it came over xDS
			options.Source, options.Origin = "", ""
		}
		return validate.Run([]*eds.Resource{simulated}, options).Resources[0].Verdicts
	}
	return &out
}
