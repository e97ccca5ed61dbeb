package gate

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/result"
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
		case w.share > plain[i].share+result.Negligible:
			plain[i].weighted = &w
		}
	}
	return plain, conditional
}

// withModes words the condition of a harm's reason, or its second figure.
func (h trafficHarm) withModes(reason result.Reason) result.Reason {
	switch w := h.weighted; {
	case h.needsWeights:
		reason.Message = result.IfLocalityWeighted + reason.Message
		reason.Display = result.Display{HasDestinations: reason.Display.HasDestinations}
	case w == nil:
	case h.kind == moreFailures:
		reason.Message += result.WithLocalityWeights + phrase.Percent(w.share) + " " + w.failures.Fate()
	default:
		reason.Message += result.WithLocalityWeights + "the share is " + phrase.Percent(w.share)
	}
	return reason
}
