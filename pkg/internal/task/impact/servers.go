package impact

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/parallel"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
)

// isServed reports whether a side is a control plane or a gRPC client. Neither has the resources of a bootstrap.
func (s Side) isServed() bool { return s.Live.Scheme == source.XDS || s.ClientStatus() != nil }

// ClientStatus returns the side's only input if that is the status of a gRPC process, live or saved, and otherwise nil.
func (s Side) ClientStatus() *workspace.File {
	if len(s.Files) != 1 || !s.Files[0].IsClientStatus() {
		return nil
	}
	return s.Files[0]
}

func (c *comparison) hasServedSide() bool { return c.was.isServed() || c.now.isServed() }

// isFullDump reports whether a side is the output of fetch --with-listeners.
func (s Side) isFullDump() bool {
	return len(s.Files) == 1 && slices.ContainsFunc(s.Files[0].Configs, func(c *eds.Config) bool { return source.IsInFullDump(c.Entry) })
}

// isServerOrCopy reports whether the listeners of a side come from a control plane. Those of files may reach Envoy another way.
func (s Side) isServerOrCopy() bool { return s.Live.Scheme == source.XDS || s.isFullDump() }

// isSameKind tells socket listeners, API listeners and route configurations apart.
func (l *listener) isSameKind(other *listener) bool {
	return (l.message == nil) == (other.message == nil) && (l.message.GetApiListener() == nil) == (other.message.GetApiListener() == nil)
}

func (l *listener) isStatic() bool {
	return l.at.resource != nil && l.at.resource.Shape != eds.ShapeResponse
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
func (c *routeComparer) comparedListeners(p proxyPair) (before, after []*listener, skipped []string) {
	var was []*listener
	wait := parallel.Go(func() { was = c.was.listenersOf(p.Old) })
	now := c.now.listenersOf(p.New)
	wait()
	if !c.hasServedSide() {
		return was, now, nil
	}

	keep := func(own, others []*listener, areAllAbsent bool) (kept []*listener) {
		for _, l := range own {
			isKnownAbsent := areAllAbsent && l.message != nil && !l.isStatic()
			if l.isComparableWith(others) || isKnownAbsent {
				kept = append(kept, l)
			} else if !c.AssignmentsOnly {
				skipped = append(skipped, l.name)
			}
		}
		return kept
	}

	before = keep(was, now, c.now.HasNoListeners && c.was.isServerOrCopy())
	after = keep(now, was, c.was.HasNoListeners && c.now.isServerOrCopy())
	return before, after, skipped
}

// isStaticIn reports whether a bootstrap, which may be nil, defines the cluster of an assignment.
func isStaticIn(b *eds.Bootstrap, a workspace.Assignment) bool {
	return b != nil && a.Cluster != nil && len(b.Named(a.Cluster.Message.GetName())) > 0
}

// isSavedStatic reports whether fetch saved a cluster from a bootstrap. Older releases did not record that, but the bootstrap
// with which the server is asked now shows it.
func isSavedStatic(a workspace.Assignment, served []workspace.Assignment) bool {
	if a.Dumped == nil {
		return false
	}
	if isStaticIn(a.Surroundings(), a) {
		return true
	}

	isStaticThere := func(other workspace.Assignment) bool { return isStaticIn(other.Surroundings(), a) }
	return source.IsInFullDump(a.Resource) && slices.ContainsFunc(served, isStaticThere)
}

// lendStaticClusters lets a server's routes reach the static clusters of the running proxy that it is compared with.
func (c *comparison) lendStaticClusters() {
	for _, p := range c.proxies {
		switch {
		case p.Old == nil || p.New == nil:
		case c.now.isServed() && c.was.dumped(p.Old):
			p.New.BorrowStatic(p.Old.Bootstrap)
		case c.was.isServed() && c.now.dumped(p.New):
			p.Old.BorrowStatic(p.New.Bootstrap)
		}
	}
}

// withoutUnreached leaves out the assignments of files that a gRPC client did not ask the server on the other side for.
func (c *comparison) withoutUnreached(assignments []workspace.Assignment, own, other *side) []workspace.Assignment {
	hasTarget := func(p *proxy) bool {
		return slices.ContainsFunc(p.Listeners(), func(l eds.Listener) bool { return l.Message.GetApiListener() != nil })
	}
	askedAsGRPC := other.Live.Scheme == source.XDS && coverage.OnlyGRPC(workspace.ClientsOf(other.Files...))
	if own.isServed() || !askedAsGRPC {
		return assignments
	}
	if !slices.ContainsFunc(other.proxies, hasTarget) || !slices.ContainsFunc(own.proxies, hasTarget) {
		return assignments
	}

	var kept []workspace.Assignment
	var unreached []string
	for _, a := range assignments {
		isSame := func(b workspace.Assignment) bool {
			return b.HasName(a.Name) || b.HasName(clusterOf(a.Resource).GetName())
		}
		if slices.ContainsFunc(other.Assignments, isSame) {
			kept = append(kept, a)
		} else {
			unreached = append(unreached, a.Name)
		}
	}

	if len(unreached) > 0 {
		c.report.Notes = append(c.report.Notes, skippedClusters("no API listener of the server reaches them", unreached))
	}
	return kept
}

// withoutUnasked leaves out the other side's assignments that this side, a server, was not asked for because their clusters get
// them from elsewhere. The server's own note names them.
func (s *side) withoutUnasked(assignments []workspace.Assignment) []workspace.Assignment {
	if s.Live.Scheme != source.XDS {
		return assignments
	}

	missing := s.notReceived()
	return slices.DeleteFunc(slices.Clone(assignments), func(a workspace.Assignment) bool {
		isUnknown := func(p *proxy) bool {
			r := p.Assignment(cmp.Or(clusterOf(a.Resource).GetName(), a.Name))
			hasOnlyCluster := r != nil && r.Kind() == eds.KindCluster && r.Name == a.Name
			return hasOnlyCluster && clusterOf(r).GetEdsClusterConfig().GetEdsConfig().GetApiConfigSource() != nil
		}
		return slices.ContainsFunc(s.proxies, isUnknown) && !slices.ContainsFunc(missing, func(r *eds.Resource) bool { return r.Name == a.Name })
	})
}

// checkNotServed fails the gate for each resource that the new side's clients ask for in vain, unless the old side's did too.
func (c *routeComparer) checkNotServed() error {
	isComparable := c.now.isServed() && len(c.was.Proxies()) > 0
	if !isComparable && c.now.ClientStatus() == nil {
		return nil
	}
	earlier := c.was.notReceived()
	for _, entry := range c.now.notReceived() {
		if slices.ContainsFunc(earlier, func(old *eds.Resource) bool { return old.Name == entry.Name }) {
			continue
		}
		change := diff.Change{Kind: kindFile, File: entry.File, Text: entry.Problems[0].Message, Effect: diff.Computed}
		r := newResult(entry.Name, "", entry.File, change)
		r.fail(reasonFailures, change, "%s", change.Text)
		c.add(r)
		c.report.Notes = slices.DeleteFunc(c.report.Notes, func(n diag.Note) bool { return n.File == entry.File && n.Text == change.Text })
	}
	return nil
}

func (s *side) notReceived() (entries []*eds.Resource) {
	for _, f := range s.Files {
		for _, c := range f.Configs {
			if c.Inactive && c.Entry.Problems[0].Rule == admindump.ResourceNotReceived {
				entries = append(entries, c.Entry)
			}
		}
	}
	return entries
}
