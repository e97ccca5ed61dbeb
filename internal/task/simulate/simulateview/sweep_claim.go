package simulateview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// turningPoint is the first step of a sweep that fails requests, or else the first that spills over.
type turningPoint struct {
	claim // its kind is endpointsShare if there is no such step
	*simulate.SweepPoint
}

// firstLoss returns the first step of a sweep that fails requests.
func firstLoss(s *simulate.Sweep) (_ turningPoint, found bool) {
	for _, p := range layout.PointersTo(s.Points) {
		switch {
		case p.Unavailable > 0:
			return turningPoint{claim{kind: findNoEndpoint, share: p.Unavailable}, p}, true
		case p.ToUnhealthy > 0, len(p.Panic) > 0:
			return turningPoint{claim{kind: reachUnhealthy, share: p.ToUnhealthy}, p}, true
		}
	}
	return turningPoint{}, false
}

// turningPointOf falls back on the spillover of start, the state before the first step, if no step adds to it.
func turningPointOf(s *simulate.Sweep, start *simulate.Result) turningPoint {
	if loss, found := firstLoss(s); found {
		return loss
	}

	for _, p := range layout.PointersTo(s.Points) {
		earlierLevelLoses := false // without that, requests only return from a standby
		for i, share := range p.Shares {
			gain := share - s.Points[0].Shares[i]
			if earlierLevelLoses && gain > report.RoundingError {
				return turningPoint{claim{kind: spillOver, share: share, name: levelName(s, i)}, p}
			}
			earlierLevelLoses = earlierLevelLoses || gain < -report.RoundingError
		}
	}

	if spilled := spillover(start); spilled.share > 0 {
		return turningPoint{spilled, &simulate.SweepPoint{}}
	}
	return turningPoint{claim{kind: endpointsShare}, &simulate.SweepPoint{}}
}

// rank puts the sweep first that turns with the smallest part of its endpoints.
func (p turningPoint) rank() rank {
	if p.kind.isLoss() {
		return rank{requestsFail, -p.Percent}
	}
	return rank{p.kind, -p.Percent}
}

func (p turningPoint) text(selected int, failsUntilMarked bool) string {
	switch {
	case p.kind == endpointsShare && failsUntilMarked:
		return "no step would spill over"
	case p.kind == endpointsShare:
		return "no step would fail requests or spill over"
	}

	requests := "requests"
	if p.share > 0 {
		requests = phrase.Share(p.share) + " of requests"
	}
	return layout.JoinNonEmpty(" ", requests, fates[p.kind].conditional, layout.Labelled("to", p.name), stepName(p.Failed, selected))
}

func stepName(failed, selected int) string {
	if failed == 0 {
		return "before the first step"
	}

	endpoints := fmt.Sprintf("%d of %s", failed, escape.Count(selected, "endpoint"))
	if failed == 1 {
		return ifFails(endpoints)
	}
	return "if " + endpoints + " fail"
}

// headlinedSweep is a sweep with what a report says about it first.
type headlinedSweep struct {
	*simulate.Sweep
	headline
	rank rank
}

// headlined returns the sweeps, worst first, and the notes that several of them share.
func (s *Sweeps) headlined(o layout.Options) (all []headlinedSweep, shared []string) {
	withOwnNotes, shared := s.withNotesOnce(o)
	for i, sweep := range withOwnNotes.Sweeps {
		turn := turningPointOf(sweep, s.startOf(i).Result)
		all = append(all, headlinedSweep{sweep, s.headlineOf(i, turn, o), turn.rank()})
	}

	slices.SortStableFunc(all, func(a, b headlinedSweep) int { return a.rank.compare(b.rank) })
	return all, shared
}

func (s *Sweeps) headlineOf(i int, turn turningPoint, o layout.Options) headline {
	sweep, start := s.Sweeps[i], subject{s.startOf(i)}
	unnoticed, _ := splitSweepNotes(sweep)
	failsUntilMarked := len(unnoticed) > 0
	h := headline{
		name: sweep.Name, claim: turn.text(sweep.Selected, failsUntilMarked), place: start.place(),
		alert: turn.kind.isLoss() || failsUntilMarked,
	}

	steps := "the endpoints of " + sweep.Selector + " fail one after another"
	if sweep.Selector == "all" {
		steps = "all endpoints fail one after another"
	}
	h.facts.Add("what if", append(slices.Clone(start[0].question.WhatIfs), steps)...)

	if failsUntilMarked {
		h.facts.Add("failing", "up to "+phrase.Share(sweep.Points[0].Selection)+" "+untilMarkedUnhealthy)
	}
	h.facts.Add("dropped", start.dropped()...)

	switch {
	case failsUntilMarked:
		h.facts.Add("because", strings.Join(unnoticed, "; "))
	case turn.kind == reachUnhealthy && len(turn.Panic) > 0:
		h.facts.Add("because", panicIgnoresHealth)
	case turn.kind == reachUnhealthy:
		h.facts.Add("because", strings.Join(undetectedReasons(start[0].Result), "; "))
	}
	if f := start[0].refusal; f != nil {
		h.facts.Add("shown", f.premise)
	}

	if len(s.Sweeps)+len(s.Rejected) == 1 {
		return h.withNameAsFact(start.noun(), o)
	}
	return h
}

// splitSweepNotes separates the reasons why requests fail until the endpoints are marked unhealthy from the other notes. They
// remain notes if marking would not end the loss, or the endpoints get no requests.
func splitSweepNotes(s *simulate.Sweep) (unnoticed []string, rest diag.Notes) {
	areUsed := len(s.Points) > 0 && s.Points[0].Selection > 0
	if _, losesRequests := firstLoss(s); !areUsed || losesRequests {
		return nil, s.Notes
	}

	reasons, rest := layout.Partition(s.Notes, scenario.IsAboutUnnoticedFailure)
	for _, n := range reasons {
		_, cluster, _ := strings.Cut(n.Subject, ": ") // it follows the step
		unnoticed = append(unnoticed, layout.JoinNonEmpty(": ", cluster, whyUnnoticed(n)))
	}
	return distinct(unnoticed), rest
}

// startOf returns what is known about the state before the first step of a sweep.
func (s *Sweeps) startOf(i int) *answer {
	if s.Context.Question == nil {
		sweep := s.Sweeps[i]
		r := &simulate.Result{File: sweep.File, Client: sweep.Client, Cluster: &simulate.Cluster{}}
		return &answer{Result: r, question: scenario.Question{WhatIfs: sweep.WhatIfs}}
	}

	r := s.Context.Swept[i]
	return &answer{Result: r, question: *s.Context.Question, refusal: refusalOf(r, scenario.ResultContext{}, layout.Options{})}
}

// unswept returns the report on the results that have no sweep, and whether it comes before the sweeps.
func (s *Sweeps) unswept(o layout.Options) (v *screen, leads bool) {
	v = (&Simulation{Results: s.Rejected, Context: s.Context}).screen(o)
	return v, len(s.Sweeps) == 0 || v.lead().alert
}
