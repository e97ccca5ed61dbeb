package simulateview

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// maxClaimWidth bounds a claim, apart from its names and its weighting.
const maxClaimWidth = 80

// verb has the forms for the present state and for a what-if.
type verb struct{ present, conditional string }

func regularVerb(words string) verb { return verb{words, "would " + words} }

var verbGets = verb{"gets", "would get"}

// fates says what happens to the requests that a claim counts.
var fates = map[claimKind]verb{
	overMaxFailed:     regularVerb("fail"),
	requestsFail:      regularVerb("fail"),
	findNoEndpoint:    regularVerb("find no endpoint"),
	reachUnhealthy:    regularVerb("go to unhealthy endpoints"),
	failUntilDetected: regularVerb("fail"),
	failUntilMarked:   regularVerb("fail until marked"),
	areDropped:        {"are dropped", "would be dropped"},
	areUntraced:       {"cannot be traced to an endpoint", "would not be traced to an endpoint"},
	proxyAnswers:      {"are answered by the proxy", "would be answered by the proxy"},
	reachDraining:     regularVerb("go to draining endpoints"),
	reachDegraded:     regularVerb("go to degraded endpoints"),
	spillOver:         regularVerb("spill over"),
	crossZones:        regularVerb("cross zones"),
	stayInZone:        regularVerb("stay in the proxy's zone"),
}

// fate says what happens to the requests of the claim. Only --max-failed counts drops together with failures.
func (a *answer) fate() verb {
	if a.claim.kind == overMaxFailed && a.countsDrops() {
		return verb{"fail or are dropped", "would fail or be dropped"}
	}
	return fates[a.claim.kind]
}

// countsDrops reports whether the figure for --max-failed includes drops, before or after the what-ifs.
func (a *answer) countsDrops() bool {
	return a.Dropped > 0 || cmp.Or(a.before, a.Result).Dropped > 0
}

// claimText words the claim about the shares. ending names the client or weighting for which it holds, and may be empty.
func (a *answer) claimText(ending string) string {
	c := a.claim
	room := maxClaimWidth + len(c.name) + len(c.failure)
	if ending == withoutLocalityWeights {
		room += len(ending)
	}

	ending = layout.JoinNonEmpty(" ", ending, ifFails(c.failure))
	before, isKnown := a.measureIn(a.before)
	own, weighted := a.earlierFigures()
	if isKnown && ending == "" && own == weighted {
		ending = a.was(c, before)
	}

	text := layout.JoinNonEmpty(" ", a.statement(a.RPS > 0), ending)
	if len(text) > room { // the table has the rate too
		return layout.JoinNonEmpty(" ", a.statement(false), ending)
	}
	return text
}

// ifFails is empty without a failure.
func ifFails(failure string) string {
	if failure == "" {
		return ""
	}
	return "if " + failure + " fails"
}

func (a *answer) statement(withRate bool) string {
	c := a.claim
	requests := a.atLeast(c) + a.shareText(c) + " of " + a.subjectOfClaim()
	if withRate {
		requests += " (" + phrase.Rate(c.share*a.RPS) + ")"
	}
	fate := requests + " " + a.inflect(a.fate())
	busiest := "the busiest endpoint " + a.inflect(verbGets) + " " + a.figureText(c)

	switch c.kind {
	case assertionIsFalse:
		return "an assertion " + a.inflect(verb{"is", "would be"}) + " false"
	case overMaxFailed:
		return "over the limit: " + fate
	case overCapacity:
		return "over capacity: " + busiest
	case limitIsUndecided:
		return "undecided: the answer depends on whether the cluster uses locality weights"
	case failUntilDetected:
		return fate + " " + detectionPeriod(a.Result)
	case withinCapacity:
		return "within capacity: " + busiest
	case keyGoesTo:
		return a.keyStatement()
	case weightedShare, smallestCluster:
		return c.name + " " + a.inflect(verbGets) + " " + requests
	case spillOver:
		return fate + " to " + cmp.Or(c.name, "lower priorities")
	case keysMove:
		return phrase.Share(c.share) + " of hash keys would move to another endpoint"
	case stayInZone:
		return fate + ", " + c.name
	case busiestLoad:
		if a.RPS == 0 {
			return busiest + " of " + a.subjectOfClaim()
		}
		return busiest
	case dependsOnClient:
		return "the split depends on the client"
	case dependsOnWeighting:
		return "the split depends on whether the cluster uses locality weights"
	case endpointsShare:
		return destinations(a.Result, a.subjectOfClaim())
	}
	return fate
}

// subjectOfClaim names what the shares count. If no route to a cluster with subsets is known, that may be none of its real requests.
func (a *answer) subjectOfClaim() string {
	if a.Subset != nil && a.context.LacksMetadataMatch {
		return unitOf(a.Result) + " without a metadata match"
	}
	return unitOf(a.Result)
}

// startsWithName reports whether the first word of a claim must keep its case.
func (c claim) startsWithName() bool {
	return c.kind == weightedShare || c.kind == smallestCluster || c.kind == endpointsShare
}

// inflect chooses the form of a verb. A limit that is broken before any ranked failure is broken already.
func (a *answer) inflect(v verb) string {
	needsNoFailure := len(a.Failures) > 0 && a.claim.failure == ""
	isAlready := needsNoFailure && (a.claim.kind == overCapacity || a.claim.kind == overMaxFailed)
	switch {
	case isAlready && a.before == nil:
		return "already " + v.present
	case isAlready:
		return "already " + v.conditional
	case a.isWhatIf():
		return v.conditional
	}
	return v.present
}

// atLeast precedes a share of failing requests that holds only in the best case.
func (a *answer) atLeast(c claim) string {
	var outcome *simulate.Outcome
	switch c.kind {
	case requestsFail, overMaxFailed:
		outcome = a.Outcome
	case failUntilDetected:
		outcome = cmp.Or(a.context.BeforeDetection, a.Result).Outcome
	}

	if outcome == nil || !outcome.BestCase || c.failure != "" {
		return ""
	}
	return "at least "
}

// figureText is the figure of a claim alone. The load of an endpoint is a rate if that is known.
func (a *answer) figureText(c claim) string {
	switch {
	case c.kind == assertionIsFalse:
		return strconv.FormatBool(c.share == 0)
	case !c.kind.isAboutBusiest() || a.RPS == 0:
		return a.shareText(c)
	case a.Capacity != nil:
		return phrase.RateBeside(c.share*a.RPS, a.Capacity.RPS)
	}
	return phrase.Rate(c.share * a.RPS)
}

// shareText never rounds a share that breaks a limit to that limit.
func (a *answer) shareText(c claim) string {
	if limit := a.question.MaxFailed; limit != nil && c.kind == overMaxFailed {
		return phrase.ShareBeside(c.share, *limit)
	}
	return phrase.Share(c.share)
}

// otherFigure words the figure that a claim has elsewhere, and reports whether a reader can tell it from the claim's own.
func (a *answer) otherFigure(c claim, share float64) (text string, differs bool) {
	text = a.figureText(claim{kind: c.kind, share: share})
	return text, !isSameShare(share, c.share) && text != a.figureText(c)
}

// was compares the figure of a claim with that before the what-ifs. It is empty if that was 0.
func (a *answer) was(c claim, before float64) string {
	if before == 0 {
		return ""
	}
	if text, differs := a.otherFigure(c, before); differs {
		return "(was " + text + ")"
	}
	return "(as before)"
}

// destinations says how many endpoints share the requests.
func destinations(r *simulate.Result, requests string) string {
	serving, used := servingEndpoints(r), usedClusters(r)
	where := ""
	if len(used) == 1 {
		where = " in cluster " + used[0].Name
	}

	idle := len(r.Endpoints) - len(serving)
	switch {
	case len(serving) == 1:
		return fmt.Sprintf("%s%s gets 100%% of %s", serving[0].Address, where, requests)
	case idle > 0 && countStandbys(r) == idle:
		return fmt.Sprintf("%d endpoints%s share all %s, with %d on standby", len(serving), where, requests, idle)
	case idle > 0 && len(used) == len(r.Clusters):
		return fmt.Sprintf("%d of %d endpoints%s share all %s", len(serving), len(r.Endpoints), where, requests)
	}
	return fmt.Sprintf("%d endpoints%s share all %s", len(serving), where, requests)
}

// status is the claim in a few words, for a row of an overview. It is empty if the other columns say as much.
func (a *answer) status() string {
	if a.refusal != nil {
		return a.refusal.status
	}

	c := a.clusterRank()
	share := phrase.Share(c.share)
	switch c.kind {
	case assertionIsFalse:
		return "false assertion"
	case overMaxFailed:
		return a.shareText(a.claim) + " " + a.fate().present + ", over the limit"
	case overCapacity:
		return "over capacity"
	case limitIsUndecided:
		return "undecided without its cluster"
	case requestsFail:
		if a.retriesAll() {
			return share + " are retried"
		}
	case failUntilDetected:
		return share + " fail " + detectionPeriod(a.Result)
	case weightedShare:
		return share + " to " + a.claim.name
	case areUntraced:
		return share + " not traced"
	case keysMove:
		return share + " of keys move"
	case dependsOnClient:
		return "depends on the client"
	case dependsOnWeighting:
		return "depends on locality weights"
	case withinCapacity, smallestCluster, busiestLoad, endpointsShare:
		return spreadStatus(a.Result)
	}
	return share + " " + fates[c.kind].present
}

// spreadStatus is the status of a result whose claim the other columns show.
func spreadStatus(r *simulate.Result) string {
	switch times := hotness(r); {
	case r.Dropped > 0:
		return phrase.Share(r.Dropped) + " " + fates[areDropped].present
	case times > 1:
		return fmt.Sprintf("one gets %.0f times the mean", times)
	case len(r.Endpoints) == 1:
		return phrase.Share(r.Endpoints[0].Share) + " to " + r.Endpoints[0].Address
	}
	return ""
}

// lossText is the claim about the requests that a result loses.
type lossText struct {
	IsDrop  bool
	Share   float64 // of the requests
	Status  string  // a few words for a table
	Details string  // a clause for a sentence
}

// DescribeLoss words the requests that fail in a result, or else those that are dropped.
func DescribeLoss(r *simulate.Result) lossText {
	a := &answer{Result: r, claim: claim{kind: areDropped, share: r.Dropped}}
	lost := losses(r)
	if len(lost) > 0 {
		a.claim = lost[0]
	}
	return lossText{IsDrop: len(lost) == 0, Share: a.claimRank().share, Status: a.status(), Details: a.claimText("")}
}
