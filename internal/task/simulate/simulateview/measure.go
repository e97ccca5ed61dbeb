package simulateview

import (
	"cmp"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// measure returns the figure of a claim, which may have been made about another client or state.
func (a *answer) measure(c claim) float64 {
	r := a.Result
	if f := failureNamed(r, c.failure); f != nil {
		return measureFailure(f, c.kind)
	}

	switch c.kind {
	case assertionIsFalse:
		return float64(min(len(a.context.FalseAssertions), 1))
	case overMaxFailed:
		return max(failedShare(r), a.context.FailUndetected)
	case overCapacity, withinCapacity, busiestLoad:
		return busiestShare(r)
	case requestsFail:
		return withoutDrops(r, failedShare(r))
	case findNoEndpoint:
		return r.Unavailable
	case reachUnhealthy:
		return DeadShare(r)
	case failUntilDetected:
		return a.untilDetected()
	case weightedShare:
		return shareAt(r, a.firstWeighted().Endpoints)
	case areDropped:
		return r.Dropped
	case areUntraced:
		return r.Untraced
	case proxyAnswers:
		return r.LocalReply
	case reachDraining:
		return shareWithHealth(r, "DRAINING")
	case reachDegraded:
		return shareWithHealth(r, "DEGRADED")
	case spillOver:
		return spillover(r).share
	case keysMove:
		return a.movedKeys()
	case crossZones:
		return cmp.Or(r.Fleet, &simulate.Fleet{}).CrossZone
	case stayInZone:
		return shareInZone(r, a.context.NodeLocality)
	case smallestCluster:
		return shareOfCluster(r, c.name)
	}
	return 0
}

// measureIn returns the figure of the claim in another result of the same client, such as that before the what-ifs. It is
// not known if it takes further simulations.
func (a *answer) measureIn(r *simulate.Result) (share float64, isKnown bool) {
	if r == nil || !hasShares(r) || a.claim.failure != "" {
		return 0, false
	}

	switch a.claim.kind {
	case assertionIsFalse, failUntilDetected, keyGoesTo, keysMove:
	case overMaxFailed:
		isKnown = a.untilMarked().share == 0
	case requestsFail:
		isKnown = r.Outcome != nil || r.Route == nil // a route may retry
	case weightedShare:
		isBefore := r == a.before || r == a.weightedBefore()
		if isBefore && a.isEdited() {
			return shareAt(r, a.firstWeighted().Unedited), true
		}
		isKnown = len(r.Endpoints) == len(a.Endpoints)
	default:
		isKnown = true
	}
	if !isKnown {
		return 0, false
	}

	other := answer{Result: r, context: scenario.ResultContext{Weighted: a.context.Weighted, NodeLocality: a.context.NodeLocality}}
	return other.measure(a.claim), true
}

// untilDetected is the share that fails until Envoy detects unreachable endpoints, or 0 if no fewer fail afterwards.
func (a *answer) untilDetected() float64 {
	at := a.context.BeforeDetection
	if at == nil || at.Outcome.Failed <= failedShare(a.Result)+report.RoundingError {
		return 0
	}
	return withoutDrops(at, at.Outcome.Failed)
}

// untilMarked returns the largest loss that marking the failed endpoints unhealthy reduces. Its share is 0 if there is none.
func (a *answer) untilMarked() claim {
	worst := claim{kind: failUntilMarked}
	if a.context.FailUndetected > 0 && a.context.FailUndetected > failedShare(a.Result)+report.RoundingError {
		worst.share = withoutDrops(a.Result, a.context.FailUndetected)
	}

	for _, f := range a.Failures {
		isRelieved := f.FailUnreported > f.FailReported+report.RoundingError
		share := withoutDrops(a.Result, f.FailUnreported)
		if isRelieved && share > worst.share+report.RoundingError {
			worst.failure, worst.share = f.Name, share
		}
	}
	return worst
}

// withoutDrops returns a share of failed requests without those that are dropped whatever fails.
func withoutDrops(r *simulate.Result, failed float64) float64 {
	if failed <= r.Dropped+report.RoundingError {
		return 0
	}
	return failed - r.Dropped
}

// movedKeys is the part of the hash keys that change their endpoint, which can be most of them while the shares hardly change.
// It is 0 if a route or a subset has a say.
func (a *answer) movedKeys() float64 {
	decidesAlone := a.HasPick() && a.Route == nil && a.Subset == nil
	hashedBefore := a.before != nil && a.before.HasPick()
	if !decidesAlone || !hashedBefore {
		return 0
	}
	if a.context.IsUnselected || !scenario.DependsOnHashes(a.Result) {
		return 0
	}
	return a.before.KeysMoved(a.Result)
}

// losses returns the ways in which requests go on failing, largest first.
func losses(r *simulate.Result) []claim {
	if failsAtHosts(r) {
		return []claim{{kind: requestsFail, share: withoutDrops(r, r.Outcome.Failed)}}
	}
	return lossesAfter(&simulate.Failure{Lost: r.Unavailable, ToDead: DeadShare(r)})
}

func lossesAfter(f *simulate.Failure) (lost []claim) {
	for _, kind := range []claimKind{findNoEndpoint, reachUnhealthy} {
		if share := measureFailure(f, kind); share > 0 {
			lost = append(lost, claim{kind: kind, share: share, failure: f.Name})
		}
	}
	return layout.WorstFirst(lost, func(c claim) float64 { return c.share })
}

// lossesOfClaim returns all losses in the state that the claim describes.
func (a *answer) lossesOfClaim() []claim {
	if f := failureNamed(a.Result, a.claim.failure); f != nil {
		return lossesAfter(f)
	}
	return losses(a.Result)
}

// failureNamed returns the row of a ranked failure, which it may share with others, or nil.
func failureNamed(r *simulate.Result, name string) *simulate.Failure {
	at := slices.IndexFunc(r.Failures, func(f simulate.Failure) bool { return f.Name == name || slices.Contains(f.Equivalent, name) })
	if at < 0 {
		return nil
	}
	return &r.Failures[at]
}

func measureFailure(f *simulate.Failure, kind claimKind) float64 {
	switch kind {
	case overMaxFailed:
		return max(f.FailReported, f.FailUnreported)
	case findNoEndpoint:
		return f.Lost
	case reachUnhealthy:
		return f.ToDead
	}
	return cmp.Or(f.Hottest, &simulate.HostLoad{}).Share
}

// worstFailure names the first of the ranked failures that have the largest figure of a kind. It is empty without any.
func worstFailure(r *simulate.Result, kind claimKind) (name string) {
	largest := -1.0
	for i := range r.Failures {
		if share := measureFailure(&r.Failures[i], kind); share > largest+report.RoundingError {
			largest, name = share, r.Failures[i].Name
		}
	}
	return name
}

// peak returns the load of the busiest endpoint, after the ranked failure that raises it most.
func (a *answer) peak() claim {
	c := claim{kind: busiestLoad, failure: worstFailure(a.Result, busiestLoad)}
	c.share = a.measure(c)
	return c
}

func isSameShare(a, b float64) bool { return math.Abs(a-b) <= report.RoundingError }
