package impact

import (
	"sync"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
)

type judgeFunc = func(*eds.Resource) coverage.Decisions

// setOldSiblingsAside keeps an old error in another resource of the response from hiding what an update does to the traffic.
// If Envoy rejects both versions for such an error, the verdicts stay, and simulateUpdate asks for a review.
func (c *clusterComparer) setOldSiblingsAside(u *update) {
	judgeNew := u.after.Judge
	isStillRejected := sync.OnceValue(func() bool {
		d := judgeNew(u.New)[diag.Envoy]
		return d.Sibling.Decides() && d.Kind == diag.Rejected
	})
	u.before.Judge = withoutSibling(u.before.Judge, func(coverage.Decision) bool { return !isStillRejected() })
	u.after.Judge = withoutSibling(judgeNew, func(d coverage.Decision) bool {
		return d.Kind == diag.Unknown && c.hasOldCounterpart(d.Cause)
	})
}

// hasOldCounterpart reports whether the old version is known to have an error of the new one, or a similar error.
func (c *clusterComparer) hasOldCounterpart(f *diag.Finding) bool {
	label := c.errors.labelOf(diag.Envoy, f)
	if label == noLabel { // a file is unchanged then, but a served resource that was not requested was never compared
		return !c.now.isServed()
	}
	return label != newError
}

// withoutSibling returns a judge that accepts a valid resource despite the siblings that isSetAside selects.
func withoutSibling(judge judgeFunc, isSetAside func(coverage.Decision) bool) judgeFunc {
	return func(r *eds.Resource) coverage.Decisions {
		decisions := judge(r)
		if d := decisions[diag.Envoy]; d.Sibling.Decides() && isSetAside(d) {
			decisions[diag.Envoy] = coverage.Decision{Verdict: diag.Verdict{Kind: diag.Accept}, IgnoredWeights: d.IgnoredWeights}
		}
		return decisions
	}
}
