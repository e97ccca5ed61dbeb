package diffview

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func changeKind(c *diff.Change) string { return string(c.Kind) + " " + c.Field }

func addsOrRemovesHost(c *diff.Change) bool { return c.Kind == diff.Added || c.Kind == diff.Removed }

// isCountable reports whether a change is to a host or a locality, of which a cluster can have very many.
func isCountable(c *diff.Change) bool { return c.Address != "" || c.Locality != nil }

// groupChanges collects the changes that do the same to different hosts or localities. Every other change stays alone.
func groupChanges(changes []*diff.Change) (groups [][]*diff.Change) {
	for _, same := range layout.GroupBy(changes, changeKind) {
		variants := layout.GroupBy(same, changeWords)
		isTooVaried := len(variants) > layout.MaxVariants && same[0].Kind != diff.Health
		switch {
		case !isCountable(same[0]):
			groups = slices.AppendSeq(groups, slices.Chunk(same, 1))
		case addsOrRemovesHost(same[0]) || isTooVaried:
			groups = append(groups, same)
		default:
			groups = append(groups, variants...)
		}
	}
	return groups
}

// countedLine describes a group of changes, such as "18 hosts in eu/a" and "removed".
func countedLine(same []*diff.Change) changeLine {
	first := same[0]
	l := lineOf(first)
	switch {
	case addsOrRemovesHost(first):
		l.words = string(first.Kind)
	case len(same) == 1:
		return l
	case slices.ContainsFunc(same, func(c *diff.Change) bool { return changeWords(c) != l.words }):
		l.words = report.Spaced(cmp.Or(first.Field, string(first.Kind)))
		if first.Kind != diff.Moved {
			l.words += " changed"
		}
	}
	if first.Address == "" {
		l.subject = strconv.Itoa(len(same)) + " localities"
		return l
	}
	l.subject = escape.Count(len(same), "host")
	locality := func(c *diff.Change) string { return phrase.Place(*cmp.Or(c.Locality, &simulate.LocalityID{})).String() }
	if name := locality(first); len(same) > 1 && name != phrase.NoLocality && len(layout.GroupBy(same, locality)) == 1 {
		l.subject += " in " + layout.WithoutRepeatedRegion(name)
	}
	return l
}

// countedWords describes all changes of a subject in one phrase, such as "52 hosts removed, 52 hosts added".
func countedWords(changes []*diff.Change) string {
	shown, rest := layout.Shortlist(groupChanges(changes), layout.MaxVariants, func(same []*diff.Change) string { return changeKind(same[0]) })
	parts := grouping.Map(shown, func(same []*diff.Change) string {
		l := countedLine(same)
		if len(same) > 1 && !addsOrRemovesHost(same[0]) && same[0].Summary == "" {
			l.words = "(" + l.words + ")"
		}
		return l.subject + " " + report.Shortened(l.words, report.MaxName)
	})
	if len(rest) > 0 {
		parts = append(parts, escape.Count(len(slices.Concat(rest...)), "more change"))
	}
	return strings.Join(parts, ", ")
}

// hostTotals counts the hosts that are added or removed, or whose health changes.
func hostTotals(changes []*diff.Change) string {
	ofHosts, _ := layout.Partition(changes, func(c *diff.Change) bool { return addsOrRemovesHost(c) || c.Kind == diff.Health })
	return countedWords(ofHosts)
}

// withHostsCounted gives each subject one entry that counts its changed hosts, if the list names too many to read.
func withHostsCounted(list []*entry, limit int) []*entry {
	ofHosts, counted := layout.Partition(list, func(e *entry) bool { return len(e.hosts) > 0 && len(e.reasons) == 0 })
	changesOf := func(list []*entry) []*diff.Change {
		return slices.Concat(grouping.Map(list, func(e *entry) []*diff.Change { return e.changes })...)
	}
	if len(changesOf(ofHosts)) <= limit {
		return list
	}
	for _, same := range layout.GroupBy(ofHosts, func(e *entry) string { return e.sites[0].label }) {
		e := &entry{changes: changesOf(same), subject: same[0].subject, merged: len(same)}
		e.words = countedWords(e.changes)
		for _, c := range e.changes {
			if at := (site{label: same[0].sites[0].label, file: c.File}); !c.InOld && !slices.Contains(e.sites, at) {
				e.sites = append(e.sites, at)
			}
		}
		if len(e.sites) == 0 {
			e.sites = same[0].sites[:1]
		}
		counted = append(counted, e)
	}
	return counted
}

// worstEntries shortens a long list to the entries with the most harm or the most changes, and one of each other kind.
func worstEntries(list []*entry, limit int) (shown, rest []*entry) {
	list = layout.WorstFirst(list, func(e *entry) float64 {
		if len(e.reasons) == 0 {
			return float64(len(e.changes))
		}
		return harmTo(e.subject)
	})
	harmful, others := layout.Partition(list, func(e *entry) bool { return len(e.reasons) > 0 && e.reasons[0].Level == result.Fail })
	blocking, others := layout.Partition(others, (*entry).blocks)
	return layout.Shortlist(slices.Concat(harmful, blocking, others), limit, func(e *entry) string {
		if len(e.reasons) == 0 {
			return changeKinds(e.changes)
		}
		return fmt.Sprintln(e.reasons[0].Level, e.reasons[0].Kind, changeKinds(e.changes))
	})
}

// countHidden is the line that stands for the entries that were left out.
func countHidden(hidden []*entry) string {
	edits := 0
	for _, e := range hidden {
		edits += max(e.merged, 1)
	}
	if edits == len(hidden) {
		return layout.AndMore(edits, "edits")
	}
	subjects := layout.GroupBy(hidden, func(e *entry) string { return e.sites[0].label })
	return layout.AndMore(edits, "edits to "+escape.Count(len(subjects), "resource"))
}

// hostsLine follows a list in which hosts are counted. It gives the totals if several subjects have changes.
func (b brief) hostsLine() string {
	const advice = "--show-all lists the hosts"
	changed, _ := layout.Partition(b.Subjects, func(s gate.Subject) bool { return len(s.Changes) > 0 })
	if len(changed) <= 1 {
		return advice
	}
	changes := grouping.Map(changed, func(s gate.Subject) []*diff.Change { return layout.PointersTo(s.Changes) })
	return layout.JoinNonEmpty("; ", layout.Labelled("in all:", hostTotals(slices.Concat(changes...))), advice)
}

// changeKinds is equal for lists that have the same kinds of changes.
func changeKinds(changes []*diff.Change) string {
	kinds := grouping.Map(changes, changeKind)
	slices.Sort(kinds)
	return strings.Join(slices.Compact(kinds), ",")
}
