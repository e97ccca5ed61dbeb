package simulateview

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// claimKind is what the first line of a simulation can state. The first kind that applies wins.
type claimKind uint8

const (
	clientRejects claimKind = iota

	assertionIsFalse
	overMaxFailed
	overCapacity
	limitIsUndecided

	breakerIsClosed
	requestsFail
	findNoEndpoint
	reachUnhealthy
	failUntilDetected
	failUntilMarked // it orders clusters, but is stated as a fact

	withinCapacity
	keyGoesTo // see subject.answerKey
	weightedShare
	areDropped

	sharesDoNotApply
	areUntraced
	proxyAnswers
	reachDraining
	reachDegraded
	spillOver

	keysMove
	crossZones
	stayInZone
	smallestCluster

	busiestLoad

	dependsOnClient
	dependsOnWeighting
	endpointsShare
	notSimulated
)

// isBrokenLimit includes a limit that may be broken, because that does not pass either.
func (k claimKind) isBrokenLimit() bool { return k >= assertionIsFalse && k <= limitIsUndecided }

// isLoss reports whether requests go on failing after the client has detected all that it can.
func (k claimKind) isLoss() bool { return k >= requestsFail && k <= reachUnhealthy }

func (k claimKind) isAboutBusiest() bool {
	return k == overCapacity || k == withinCapacity || k == busiestLoad
}

// claim is the one statement about a result that comes first.
type claim struct {
	kind    claimKind
	share   float64 // the figure
	name    string  // of the selector, cluster, zone or priority that gets the share
	failure string  // the ranked failure after which the figure holds, if any
}

// chooseClaim returns the first claim that applies to the shares.
func (a *answer) chooseClaim() claim {
	if c, isBroken := a.brokenLimit(); isBroken {
		return c
	}
	if c := a.firstFailure(); c.share > 0 {
		return c
	}
	if lost := losses(a.Result); len(lost) > 0 {
		return lost[0]
	}

	for kind := failUntilDetected; kind <= busiestLoad; kind++ {
		if c, applies := a.tryClaim(kind); applies {
			return c
		}
	}
	if a.LocalityWeighted != nil {
		return claim{kind: dependsOnWeighting}
	}
	return claim{kind: endpointsShare}
}

// brokenLimit names the ranked failure that breaks a limit most, unless it is broken without any.
func (a *answer) brokenLimit() (c claim, isBroken bool) {
	switch {
	case a.context.IsUndecided:
		c.kind = limitIsUndecided
	case len(a.context.FalseAssertions) > 0:
		c.kind = assertionIsFalse
	case a.context.ExceedsMaxFailed:
		c.kind = overMaxFailed
		if !a.context.ExceedsAsSimulated {
			c.failure = worstFailure(a.Result, c.kind)
		}
	case a.exceedsCapacity():
		c.kind = overCapacity
		if a.Capacity.Overloaded == 0 {
			c.failure = worstFailure(a.Result, c.kind)
		}
	default:
		return c, false
	}

	c.share = a.measure(c)
	return c, true
}

func (a *answer) exceedsCapacity() bool {
	if a.Capacity == nil {
		return false
	}
	return a.Capacity.Overloaded > 0 || slices.ContainsFunc(a.Failures, func(f simulate.Failure) bool { return f.Overloaded > 0 })
}

// firstFailure returns the claim about the first of the ranked failures. Its share is 0 if there is nothing to say of one.
func (a *answer) firstFailure() claim {
	if len(a.Failures) == 0 {
		return claim{}
	}

	first := &a.Failures[0]
	if lost := lossesAfter(first); len(lost) > 0 {
		return lost[0]
	}
	kind := busiestLoad
	if a.Capacity != nil {
		kind = withinCapacity
	}
	return claim{kind: kind, share: measureFailure(first, kind), failure: first.Name}
}

// tryClaim returns the claim of a kind that needs neither a broken limit nor a lasting loss.
func (a *answer) tryClaim(kind claimKind) (c claim, applies bool) {
	c = claim{kind: kind, name: a.recipient(kind)}
	if !a.isAskedFor(c) {
		return c, false
	}

	c.share = a.measure(c)
	mayBeZero := kind == weightedShare || kind == stayInZone || kind == crossZones
	return c, c.share > 0 || mayBeZero
}

// isAskedFor reports whether a claim answers this run, whatever its figure.
func (a *answer) isAskedFor(c claim) bool {
	switch c.kind {
	case withinCapacity:
		return a.Capacity != nil
	case weightedShare:
		return c.name != ""
	case stayInZone:
		return c.name != "" && !a.keeps(c)
	case areDropped:
		return !a.keeps(c) || busiestShare(a.Result) == 0 // then nothing else can be said
	case crossZones:
		return a.Fleet != nil && !a.keeps(c)
	case smallestCluster:
		return c.name != "" && !a.isWhatIf()
	case busiestLoad:
		return a.asksForLoad()
	}
	return true
}

// keeps reports whether there are what-ifs, and they leave the figure of a claim as it was.
func (a *answer) keeps(c claim) bool {
	if a.before == nil || !hasShares(a.before) {
		return false
	}
	before := answer{Result: a.before, context: scenario.ResultContext{NodeLocality: a.context.NodeLocality}}
	return isSameShare(before.measure(c), a.measure(c))
}

// recipient returns the name for a claim of a kind, or "" if there is none.
func (a *answer) recipient(kind claimKind) string {
	switch kind {
	case weightedShare:
		return a.firstWeighted().Name
	case spillOver:
		return spillover(a.Result).name
	case stayInZone:
		return preferredZone(a.Result, a.context.NodeLocality)
	case smallestCluster:
		if used := usedClusters(a.Result); len(used) > 1 {
			return slices.MinFunc(used, func(a, b simulate.ClusterShare) int { return cmp.Compare(a.Share, b.Share) }).Name
		}
	}
	return ""
}

func (a *answer) firstWeighted() scenario.Weighted {
	if len(a.context.Weighted) == 0 {
		return scenario.Weighted{}
	}
	return a.context.Weighted[0]
}

// rank orders clients and clusters: by the kind of their claim, and then by its figure.
type rank struct {
	kind  claimKind
	share float64
}

func (r rank) compare(other rank) int {
	if r.kind != other.kind || isSameShare(r.share, other.share) {
		return cmp.Compare(r.kind, other.kind)
	}
	return cmp.Compare(other.share, r.share)
}

// claimRank ranks all lasting losses together, by their sum.
func (a *answer) claimRank() rank {
	if !a.claim.kind.isLoss() {
		return rank{a.claim.kind, a.claim.share}
	}

	sum := rank{kind: requestsFail}
	for _, lost := range a.lossesOfClaim() {
		sum.share += lost.share
	}
	return sum
}

// clientRank decides which of two clients leads.
func (a *answer) clientRank() rank {
	if a.refusal != nil {
		return rank{kind: a.refusal.kind}
	}
	return a.claimRank()
}

// clusterRank also counts the requests that fail until endpoints are marked unhealthy.
func (a *answer) clusterRank() rank {
	own := a.clientRank()
	if lost := a.untilMarked(); lost.share > 0 && own.kind > failUntilMarked {
		return rank{failUntilMarked, lost.share}
	}
	return own
}

func (a *answer) hasProblem() bool {
	return a.clusterRank().kind <= failUntilMarked || a.Dropped > 0
}
