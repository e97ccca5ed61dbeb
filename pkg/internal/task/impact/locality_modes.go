package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

const (
	// ifLocalityWeighted precedes a harm that occurs only with locality weights.
	ifLocalityWeighted = "if the cluster is locality-weighted, "
	// withLocalityWeights follows a harm that occurs in any case, and precedes its larger figure.
	withLocalityWeights = "; with locality weights, "
)

// joinModes takes the reasons of an unknown cluster without and with locality weights. A reason that both have is stated once,
// without a condition.
func joinModes(byDefault, weighted []Reason) (plain, conditional []Reason) {
	plain = slices.Clone(byDefault)
	for _, w := range weighted {
		i := slices.IndexFunc(plain, func(r Reason) bool { return r.Kind == w.Kind && r.Level == w.Level && r.advisory == w.advisory })
		switch {
		case i < 0:
			w.Message = ifLocalityWeighted + w.Message
			w.Display = Display{hasDestinations: w.Display.hasDestinations}
			conditional = append(conditional, w)
		case w.share > plain[i].share+negligible:
			plain[i].Message += withLocalityWeights + "the share is " + phrase.Percent(w.share)
		}
	}
	return plain, conditional
}
