package findings

import (
	"strings"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/pkg/diag"
)

// effect is what a client, or some of gRPC's libraries, do with what a finding is about.
type effect struct{ who, consequence, logged string }

// effectsOf lists the effects on those that a finding affects.
func effectsOf(f *diag.Finding) (effects []effect) {
	add := func(who string, client diag.Client, own diag.Effect, logged string) {
		if own != diag.None {
			effects = append(effects, effect{who, lint.Consequence(f.Rule, client, own), logged})
		}
	}

	envoy, grpc := f.Clients[diag.Envoy], f.Clients[diag.GRPC]
	add(diag.Envoy.String(), diag.Envoy, envoy.Effect, envoy.Message)
	if f.ByLibrary == nil {
		add(diag.GRPC.String(), diag.GRPC, grpc.Effect, grpc.Message)
	}
	for _, group := range f.ByLibrary {
		logged := ""
		if group.Effect == grpc.Effect {
			logged = grpc.Message
		}
		add(strings.Join(group.Libraries.Names(), ", "), diag.GRPC, group.Effect, logged)
	}
	return effects
}

// libraryEffects returns the name of each library's effect.
func libraryEffects(f *diag.Finding) map[string]string {
	effects := map[string]string{}
	for _, group := range f.ByLibrary {
		for _, name := range group.Libraries.Names() {
			effects[name] = group.Effect.String()
		}
	}
	return effects
}
