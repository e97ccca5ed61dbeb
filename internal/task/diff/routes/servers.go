package routes

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// isFullDump reports whether a side is the output of fetch --with-listeners.
func isFullDump(s side.Side) bool {
	return len(s.Files) == 1 && slices.ContainsFunc(s.Files[0].Configs, func(c *eds.Config) bool { return source.IsInFullDump(c.Entry) })
}

// isServerOrCopy reports whether the listeners of a side come from a control plane. Those of files may reach Envoy another way.
func isServerOrCopy(s side.Side) bool { return s.Live.Scheme == source.XDS || isFullDump(s) }

// isSameKind tells socket listeners, API listeners and route configurations apart.
func (l *listener) isSameKind(other *listener) bool {
	return (l.message == nil) == (other.message == nil) && (l.message.GetApiListener() == nil) == (other.message.GetApiListener() == nil)
}

func (l *listener) isStatic() bool {
	return l.at.Resource != nil && l.at.Resource.Shape != eds.ShapeResponse
}

// isComparableWith reports whether a listener is compared when one side is served. That needs one of the same kind among the
// other side's, and a bootstrap's listener counts only for one with its name or address.
func (l *listener) isComparableWith(others []*listener) bool {
	return slices.ContainsFunc(others, func(other *listener) bool {
		if !l.isSameKind(other) {
			return false
		}
		areDynamic := !l.isStatic() && !other.isStatic()
		return areDynamic || l.name == other.name || l.address() == other.address()
	})
}

// comparedListeners returns the listeners of a pair of proxies, and the names of those that cannot be compared.
func (c *Comparer) comparedListeners(p match.ProxyPair) (before, after []*listener, skipped []string) {
	var was []*listener
	wait := parallel.Go(func() { was = listenersOf(c.Old, p.Old) })
	now := listenersOf(c.New, p.New)
	wait()
	if !c.HasServedSide() {
		return was, now, nil
	}

	keep := func(own, others []*listener, areAllAbsent bool) (kept []*listener) {
		for _, l := range own {
			isKnownAbsent := areAllAbsent && l.message != nil && !l.isStatic()
			if l.isComparableWith(others) || isKnownAbsent {
				kept = append(kept, l)
			} else if !c.AssignmentsOnly && c.concernsListener(l) {
				skipped = append(skipped, l.name)
			}
		}
		return kept
	}

	before = keep(was, now, c.New.HasNoListeners && isServerOrCopy(c.Old.Side))
	after = keep(now, was, c.Old.HasNoListeners && isServerOrCopy(c.New.Side))
	return before, after, skipped
}

// CheckNotServed fails the gate for each resource that the new side's clients ask for in vain, unless the old side's did too.
func (c *Comparer) CheckNotServed() error {
	isComparable := c.New.IsServed() && len(c.Old.Proxies()) > 0
	if !isComparable && c.New.ClientStatus() == nil {
		return nil
	}
	earlier := c.Old.NotReceived()
	for _, entry := range c.New.NotReceived() {
		if slices.ContainsFunc(earlier, func(old *eds.Resource) bool { return old.Name == entry.Name }) {
			continue
		}
		change := diff.Change{Kind: result.KindFile, File: entry.File, Text: entry.Problems[0].Message, Effect: diff.Computed}
		r := result.New(entry.Name, "", entry.File, change)
		r.Fail(result.ReasonFailures, change, "%s", change.Text)
		c.Add(r)
		c.Report.Notes = slices.DeleteFunc(c.Report.Notes, func(n diag.Note) bool { return n.File == entry.File && n.Text == change.Text })
	}
	return nil
}
