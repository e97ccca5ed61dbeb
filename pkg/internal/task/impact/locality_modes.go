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

// joinModes takes the harms to an unknown cluster without and with locality weights. A harm that both have is kept once,
// without a condition.
func joinModes(byDefault, weighted []trafficHarm) (plain, conditional []trafficHarm) {
	plain = slices.Clone(byDefault)
	for _, w := range weighted {
		i := slices.IndexFunc(plain, func(h trafficHarm) bool { return h.kind == w.kind })
		switch {
		case i < 0:
			w.needsWeights = true
			conditional = append(conditional, w)
		case w.share > plain[i].share+negligible:
			plain[i].weighted = &w
		}
	}
	return plain, conditional
}

// withModes words the condition of a harm's reason, or its second figure.
func (h trafficHarm) withModes(reason Reason) Reason {
	switch w := h.weighted; {
	case h.needsWeights:
		reason.Message = ifLocalityWeighted + reason.Message
		reason.Display = Display{hasDestinations: reason.Display.hasDestinations}
	case w == nil:
	case h.kind == moreFailures:
		reason.Message += withLocalityWeights + phrase.Percent(w.share) + " " + w.failures.Fate()
	default:
		reason.Message += withLocalityWeights + "the share is " + phrase.Percent(w.share)
	}
	return reason
}
