package simulateview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// facts returns the labelled lines from "what if" to "limit". stated, which may be nil, is a refusal that is not repeated.
func (s subject) facts(stated *objection) (list layout.Facts) {
	lead := s.leader()
	_, versus := s.contrast()

	list.Add("what if", lead.question.WhatIfs...)
	list.Add("versus", versus...)
	list.Add("failing", s.failing()...)
	list.Add("dropped", s.dropped()...)
	list.Add("because", strings.Join(s.reasons(stated), "; "))
	list.Add("shown", strings.Join(s.assumptions(stated), "; "))
	list.Add("busiest", s.busiest()...)
	list.Add("limit", s.limits()...)
	return list
}

func (a *answer) withClient() string { return "with " + report.ClientTitle(a.Client) }

// contrast returns the figure of the claim for the other client and weighting where it differs, and the words that then end
// the claim.
func (s subject) contrast() (ending string, versus []string) {
	lead := s.leader()
	for _, other := range s {
		if other == lead {
			continue
		}
		if text := lead.contrastWith(other); text != "" {
			ending = lead.withClient()
			versus = append(versus, text)
		}
	}

	figure, weightsMatter := lead.contrastWithWeights()
	if figure != "" {
		versus = append(versus, figure+" "+withLocalityWeights)
	}
	if weightsMatter {
		return cmp.Or(ending, withoutLocalityWeights), versus
	}

	if own, weighted := lead.earlierFigures(); own != weighted && len(versus) == 0 {
		versus = append(versus, own+" before "+weightedAside(weighted))
	}
	return ending, versus
}

// contrastWithWeights reports whether the claim may not hold with locality weights, and gives its figure then if that is known.
func (a *answer) contrastWithWeights() (figure string, mayDiffer bool) {
	if weighted := a.context.FailUndetectedIfWeighted; weighted != nil && a.claim.kind == overMaxFailed && a.claim.failure == "" {
		return a.differingFigure(max(*weighted, failedShare(cmp.Or(a.LocalityWeighted, a.Result))))
	}

	if a.LocalityWeighted == nil || a.claim.kind > busiestLoad {
		return "", false
	}

	share, isKnown := a.measureIn(a.LocalityWeighted)
	if !isKnown {
		return "", true
	}
	return a.differingFigure(share)
}

// differingFigure is empty if a reader cannot tell the share from that of the claim.
func (a *answer) differingFigure(share float64) (figure string, differs bool) {
	if figure, differs := a.otherFigure(a.claim, share); differs {
		return figure, true
	}
	return "", false
}

// earlierFigures words the claim's figure before the what-ifs for each weighting. They are equal unless both are known and differ.
func (a *answer) earlierFigures() (own, weighted string) {
	share, isKnown := a.measureIn(a.weightedBefore())
	if !isKnown {
		return "", ""
	}
	ownShare, _ := a.measureIn(a.before)
	return a.figureText(claim{kind: a.claim.kind, share: ownShare}), a.figureText(claim{kind: a.claim.kind, share: share})
}

func weightedAside(figure string) string { return "(" + figure + " with locality weights)" }

const (
	withLocalityWeights    = "if the cluster uses locality weights"
	withoutLocalityWeights = "without locality weights"
	untilMarkedUnhealthy   = "until the endpoints are marked unhealthy"
)

// contrastWith is empty if the claim holds for another client too.
func (a *answer) contrastWith(other *answer) string {
	switch {
	case other.refusal != nil:
		return other.refusal.statement
	case a.refusal != nil:
		return other.claimText(other.withClient())
	}

	figure, differs := a.otherFigure(a.claim, other.measure(a.claim))
	if !differs {
		return ""
	}
	return figure + " " + other.withClient()
}

// perClient collects the items of the clients that have shares, and names each client unless they agree.
func (s subject) perClient(itemsOf func(*answer) []string) (items []string) {
	clients := s.withShares()
	lists := grouping.Map(clients, itemsOf)
	if len(slices.CompactFunc(slices.Clone(lists), slices.Equal)) == 1 {
		return lists[0]
	}

	for i, a := range clients {
		for _, item := range lists[i] {
			items = append(items, item+" "+a.withClient())
		}
	}
	return items
}

// failing says what the claim leaves out about failing requests.
func (s subject) failing() []string {
	lead := s.leader()
	if items := s.perClient(func(a *answer) []string { return a.unstatedLosses(lead.claim) }); len(items) > 0 {
		return items
	}
	if slices.ContainsFunc(s, (*answer).mayHideLosses) {
		return nil
	}
	return []string{lead.allClear()}
}

func (a *answer) unstatedLosses(stated claim) (items []string) {
	add := func(lost []claim, when string) {
		for _, c := range lost {
			if !stated.covers(c) {
				items = append(items, layout.JoinNonEmpty(" ", a.atLeast(c)+phrase.Share(c.share), fates[c.kind].present, when))
			}
		}
	}

	if len(a.Failures) > 0 {
		add(lossesAfter(&a.Failures[0]), ifFails(a.Failures[0].Name))
		add(losses(a.Result), "already")
	} else if !a.retriesAll() {
		add(losses(a.Result), "")
	}
	if weighted := a.LocalityWeighted; weighted != nil && !isSameShare(failedShare(weighted), failedShare(a.Result)) {
		add(losses(weighted), withLocalityWeights)
	}

	if share := a.untilDetected(); share > 0 && stated.kind != failUntilDetected {
		items = append(items, a.atLeast(claim{kind: failUntilDetected})+phrase.Share(share)+" "+detectionPeriod(a.Result))
	}
	if text := a.untilMarkedText(); text != "" {
		items = append(items, text)
	}
	return items
}

// untilMarkedText is empty if marking the failed endpoints unhealthy reduces no loss.
func (a *answer) untilMarkedText() string {
	c := a.untilMarked()
	if c.failure != "" {
		return phrase.Share(c.share) + " " + ifFails(c.failure) + ", " + untilMarkedUnhealthy
	}

	weighted := *cmp.Or(a.context.FailUndetectedIfWeighted, &a.context.FailUndetected)
	isRelievedIfWeighted := weighted > failedShare(cmp.Or(a.LocalityWeighted, a.Result))+report.RoundingError
	own, other := phrase.Share(c.share), phrase.Share(withoutDrops(a.Result, weighted))
	switch {
	case c.share == 0 && !isRelievedIfWeighted:
		return ""
	case c.share == 0:
		return other + " with locality weights " + untilMarkedUnhealthy
	case own != other:
		return own + " " + weightedAside(other) + " " + untilMarkedUnhealthy
	}
	return own + " " + untilMarkedUnhealthy
}

// covers reports whether a claim, together with "versus", gives the figure of a loss.
func (c claim) covers(loss claim) bool {
	if c.failure != loss.failure {
		return false
	}
	if c.kind == overMaxFailed {
		return isSameShare(c.share, loss.share)
	}
	return c.kind == loss.kind
}

// retriesAll reports whether requests go to unhealthy endpoints, and all of them succeed at another attempt.
func (a *answer) retriesAll() bool {
	if a.Outcome == nil || a.Unavailable > 0 || len(a.Failures) > 0 {
		return false
	}
	return DeadShare(a.Result) > 0 && !failsAtHosts(a.Result)
}

// mayHideLosses reports whether requests could fail although the shares show none.
func (a *answer) mayHideLosses() bool {
	isQualified := a.refusal != nil || len(a.caveats) > 0
	isUntraced := a.Untraced > 0 || slices.ContainsFunc(a.Failures, func(f simulate.Failure) bool { return f.Untraced > 0 })
	return isQualified || isUntraced || a.mayOmitSubsets()
}

// mayOmitSubsets reports whether the result is that of a cluster, and requests may select subsets that it leaves out.
func (a *answer) mayOmitSubsets() bool {
	if a.Subset == nil || a.Route != nil {
		return false
	}
	namesOthers := func(n diag.Note) bool { return n.Code == route.OtherSubsets || n.Code == route.UncheckedSubsets }
	return a.Subset.Route == "" || slices.ContainsFunc(a.Notes, namesOthers)
}

// allClear says from when on no requests fail. It is empty unless endpoints fail, and the claim leaves that question open.
func (a *answer) allClear() string {
	kind := a.claim.kind
	atFirst := cmp.Or(a.context.BeforeDetection, a.Result)
	switch {
	case kind == failUntilDetected:
		return "none after detection by " + detectionMeans(a.Result)
	case kind < withinCapacity && !a.retriesAll():
		return ""
	case hasRetries(atFirst) && atFirst.Outcome.BestCase:
		return "none after retries, in the best case"
	case hasRetries(atFirst):
		return "none after retries"
	case a.context.FailsHosts, len(a.Failures) > 0:
		return "none of the requests, once the endpoints are marked unhealthy"
	case a.before != nil && countDead(a.Result) > countDead(a.before):
		return "none"
	}
	return ""
}

// dropped gives the share that is dropped, unless the claim has it. It also tells of a drop that the what-ifs end.
func (s subject) dropped() []string {
	if s.leader().claim.kind == areDropped {
		return nil
	}

	return s.perClient(func(a *answer) []string {
		before := cmp.Or(a.before, a.Result).Dropped
		if a.Dropped == 0 && before == 0 {
			return nil
		}

		text := phrase.Share(a.Dropped) + " of " + unitOf(a.Result)
		if a.before != nil {
			text = layout.JoinNonEmpty(" ", text, a.was(claim{kind: areDropped, share: a.Dropped}, before))
		}
		return []string{text}
	})
}

// reasons explain a rejection, a panic or an undetected failure.
func (s subject) reasons(stated *objection) (reasons []string) {
	for _, a := range s {
		if a.refusal != nil && !a.refusal.is(stated) {
			reasons = append(reasons, a.refusal.reasons...)
		}
		reasons = append(reasons, a.reasons...)
	}
	return distinct(reasons)
}

// assumptions say under which condition the table holds. After a refusal they have the claim about the shares too.
func (s subject) assumptions(stated *objection) (texts []string) {
	for _, a := range s.withShares() {
		switch f := a.refusal; {
		case f == nil, f.premise == "":
		case f.is(stated):
			texts = append(texts, f.premise)
		default:
			ending, _ := subject{a}.contrast()
			texts = append(texts, f.premise+": "+a.claimText(ending))
		}
		texts = append(texts, a.caveats...)
	}
	return distinct(texts)
}

// busiest gives the load of the busiest endpoint, unless the claim has it.
func (s subject) busiest() []string {
	lead := s.leader()
	if !lead.asksForLoad() || lead.claim.kind.isAboutBusiest() {
		return nil
	}
	if lead.claim.kind == weightedShare && isSameShare(lead.claim.share, busiestShare(lead.Result)) {
		return nil
	}

	return s.perClient(func(a *answer) []string {
		peak := a.peak()
		ending := ""
		switch weighted := a.LocalityWeighted; {
		case peak.share == 0:
			return nil
		case peak.failure != "":
			ending = ifFails(peak.failure)
		case weighted != nil && !isSameShare(busiestShare(weighted), peak.share):
			ending = withoutLocalityWeights
		case a.weightedBefore() != nil && !isSameShare(busiestShare(a.weightedBefore()), busiestShare(a.before)):
			// No one figure is what it was.
		case a.before != nil:
			ending = a.was(peak, busiestShare(a.before))
		}
		return []string{layout.JoinNonEmpty(" ", a.figureText(peak), "per endpoint", ending)}
	})
}

// limits lists the limits that were given. Of the assertions it has only the false ones, if there are any.
func (s subject) limits() []string {
	lead := s.leader()
	limits := distinct(slices.Concat(grouping.Map(s, func(a *answer) []string { return a.context.FalseAssertions })...))
	if len(limits) == 0 {
		limits = slices.Clone(lead.question.Assertions)
	}
	if lead.context.AssertionsHold && lead.refusal == nil {
		limits = grouping.Map(limits, func(assertion string) string { return assertion + " (holds)" })
	}

	add := func(text string, kind claimKind, isBroken func(*answer) bool) {
		if lead.claim.kind != kind && lead.claim.kind != limitIsUndecided && slices.ContainsFunc(s, isBroken) {
			text += " (exceeded)"
		}
		limits = append(limits, text)
	}

	if limit := lead.question.MaxFailed; limit != nil {
		text := phrase.ExactPercent(*limit) + " of " + unitOf(lead.Result) + " may fail"
		if lead.countsDrops() {
			text += " or be dropped"
		}
		if slices.ContainsFunc(s, func(a *answer) bool { return a.context.BeforeDetection != nil }) {
			text += ", counted after detection"
		}
		add(text, overMaxFailed, func(a *answer) bool { return a.context.ExceedsMaxFailed })
	}
	if clients := s.withShares(); len(clients) > 0 && clients[0].Capacity != nil {
		add(phrase.ExactRate(clients[0].Capacity.RPS)+" per endpoint", overCapacity, (*answer).exceedsCapacity)
	}
	return limits
}
