package diffview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// The headings of the changes that have no traffic table.
const (
	notComputedHeading = "Can affect requests, but the effect is not computed"
	noEffectHeading    = "Cannot affect requests"
)

// diffGroups are the changes of a Diff by their effect. A subject can be in several groups.
type diffGroups struct {
	computed, notComputed, noEffect []Assignment

	isIncomplete bool // the run did not get all of its input
}

func (d *Diff) groups(o layout.Options) diffGroups {
	g := diffGroups{noEffect: d.Other, isIncomplete: o.IsIncomplete()}
	for _, a := range d.Assignments {
		computed, rest := *a.Result, *a.Result
		computed.Changes, rest.Changes, rest.Traffic = nil, nil, nil
		for _, c := range a.Changes {
			if c.Effect == diff.NotComputed {
				rest.Changes = append(rest.Changes, c)
			} else {
				computed.Changes = append(computed.Changes, c)
			}
		}
		if len(computed.Changes)+len(a.Findings) > 0 || slices.ContainsFunc(a.Traffic, ShowsEffect) {
			g.computed = append(g.computed, Assignment{&computed, a.Findings, a.label})
		}
		if len(rest.Changes) > 0 {
			g.notComputed = append(g.notComputed, NewAssignment(&rest, a.label))
		}
	}
	return g
}

func ShowsEffect(t diff.Traffic) bool {
	neverHasShares := t.OldVerdict == diag.NotApplicable && t.NewVerdict == t.OldVerdict
	hasVerdict := verdictShift(&t) != "" && !neverHasShares
	return hasVerdict || MovedTraffic(&t) > 0 || movesOnlyUnderLoad(&t)
}

func MovedTraffic(t *diff.Traffic) float64 {
	if t.Before == nil || t.After == nil {
		return 0
	}
	return diff.MovedTraffic(t.Before, t.After)
}

// distinctChanges returns the changes of a group. One that several clusters of an assignment have comes once.
func distinctChanges(group []Assignment) (changes []*diff.Change) {
	owners := gate.ChangeOwners{}
	for _, a := range group {
		for _, c := range layout.PointersTo(a.Changes) {
			if owners.Claim(a.Result, c) {
				changes = append(changes, c)
			}
		}
	}
	return changes
}

func countChanges(group []Assignment) int { return len(distinctChanges(group)) }

// summary counts the changes in each group.
func (g diffGroups) summary() string {
	var parts []string
	add := func(group []Assignment, what string) {
		if n := countChanges(group); n > 0 {
			parts = append(parts, escape.Count(n, "change")+" "+what)
		}
	}
	add(g.computed, "whose effect on traffic is shown")
	add(g.notComputed, "that can affect requests but whose effect is not computed")
	add(g.noEffect, "that cannot affect requests")
	if len(parts) == 0 && g.isIncomplete {
		return "The parts that were received do not differ."
	}
	return cmp.Or(strings.Join(parts, "; "), "No changes") + "."
}

// heading counts the changes of a subject.
func (a *Assignment) heading() string {
	text := "the traffic changes"
	if len(a.Changes) > 0 {
		text = escape.Count(len(a.Changes), "change")
	}
	if len(a.Callers) > 0 {
		text += " for " + phrase.List(a.Callers, phrase.Few)
	}
	return text
}

func (a *Assignment) largestMove() (moved float64) {
	for i := range a.Traffic {
		for _, t := range a.Traffic[i].Modes() {
			moved = max(moved, MovedTraffic(t))
		}
	}
	return moved
}

// summary counts the changes of a subject and says how much traffic they move.
func (a *Assignment) summary() string {
	if moved := a.largestMove(); moved > 0 {
		return a.heading() + ", " + phrase.PercentColumn(moved) + " of the requests go elsewhere"
	}
	return a.heading()
}

// byLargestMove returns a group with the largest moves first.
func byLargestMove(group []Assignment) []Assignment {
	return layout.WorstFirst(group, func(a Assignment) float64 { return a.largestMove() })
}
