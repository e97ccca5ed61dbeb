package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// isServed reports whether a side is a control plane or a gRPC client. Neither has the resources of a bootstrap.
func (s Side) isServed() bool { return s.Live.Scheme == source.XDS || s.Live.Scheme == source.CSDS }

func (c *comparison) hasServedSide() bool { return c.was.isServed() || c.now.isServed() }

// isFullDump reports whether a side is the output of fetch --with-listeners.
func (s Side) isFullDump() bool {
	return len(s.Files) == 1 && slices.ContainsFunc(s.Files[0].Configs, func(c *eds.Config) bool { return source.IsInFullDump(c.Entry) })
}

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
		areDynamic := !l.isStatic() && !other.isStatic()
		return l.isSameKind(other) && (areDynamic || l.name == other.name || l.address() == other.address())
	})
}

// comparedListeners returns the listeners of a pair of proxies, and the names of those that cannot be compared.
func (c *comparison) comparedListeners(p proxyPair) (before, after []*listener, skipped []string) {
	was, now := c.was.listenersOf(p.Old), c.now.listenersOf(p.New)
	if !c.hasServedSide() {
		return was, now, nil
	}
	keep := func(own, others []*listener) (kept []*listener) {
		for _, l := range own {
			if l.isComparableWith(others) {
				kept = append(kept, l)
			} else if !c.AssignmentsOnly {
				skipped = append(skipped, l.name)
			}
		}
		return kept
	}
	before, after = keep(was, now), keep(now, was)
	return before, after, skipped
}

// isInBootstrap reports whether an assignment is that of a static cluster.
func isInBootstrap(a workspace.Assignment) bool {
	b := a.Surroundings()
	return b != nil && a.Cluster != nil && len(b.Named(a.Cluster.Message.GetName())) > 0
}
