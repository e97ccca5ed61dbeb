package match

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// isStaticIn reports whether a bootstrap, which may be nil, defines the cluster of an assignment.
func isStaticIn(b *eds.Bootstrap, a workspace.Assignment) bool {
	return b != nil && a.Cluster != nil && len(b.Named(a.Cluster.Message.GetName())) > 0
}

// isSavedStatic reports whether fetch saved a cluster from a bootstrap. A saved file may not record that, but the bootstrap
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
func (c *Comparison) lendStaticClusters() {
	for _, p := range c.Proxies {
		switch {
		case p.Old == nil || p.New == nil:
		case c.New.IsServed() && c.Old.IsDumped(p.Old):
			p.New.BorrowStatic(p.Old.Bootstrap)
		case c.Old.IsServed() && c.New.IsDumped(p.New):
			p.Old.BorrowStatic(p.New.Bootstrap)
		}
	}
}

// withoutUnreached leaves out the assignments of files that a gRPC client did not ask the server on the other side for.
func (c *Comparison) withoutUnreached(assignments []workspace.Assignment, own, other *side.Index) []workspace.Assignment {
	hasTarget := func(p *side.Proxy) bool {
		return slices.ContainsFunc(p.Listeners(), func(l eds.Listener) bool { return l.Message.GetApiListener() != nil })
	}
	askedAsGRPC := other.Live.Scheme == source.XDS && coverage.OnlyGRPC(workspace.ClientsOf(other.Files...))
	if own.IsServed() || !askedAsGRPC {
		return assignments
	}
	if !slices.ContainsFunc(other.AllProxies, hasTarget) || !slices.ContainsFunc(own.AllProxies, hasTarget) {
		return assignments
	}

	var kept []workspace.Assignment
	var unreached []string
	for _, a := range assignments {
		isSame := func(b workspace.Assignment) bool {
			return b.HasName(a.Name) || b.HasName(side.ClusterOf(a.Resource).GetName())
		}
		if slices.ContainsFunc(other.Assignments, isSame) {
			kept = append(kept, a)
		} else {
			unreached = append(unreached, a.Name)
		}
	}

	if len(unreached) > 0 {
		c.Report.Notes = append(c.Report.Notes, skippedClusters("no API listener of the server reaches them", unreached))
	}
	return kept
}

// withoutUnasked leaves out the other side's assignments that s, a server, was not asked for because their clusters get them
// from elsewhere. The server's own note names them.
func withoutUnasked(s *side.Index, assignments []workspace.Assignment) []workspace.Assignment {
	if s.Live.Scheme != source.XDS {
		return assignments
	}

	missing := s.NotReceived()
	return slices.DeleteFunc(slices.Clone(assignments), func(a workspace.Assignment) bool {
		isUnknown := func(p *side.Proxy) bool {
			r := p.Assignment(cmp.Or(side.ClusterOf(a.Resource).GetName(), a.Name))
			hasOnlyCluster := r != nil && r.Kind() == eds.KindCluster && r.Name == a.Name
			return hasOnlyCluster && side.ClusterOf(r).GetEdsClusterConfig().GetEdsConfig().GetApiConfigSource() != nil
		}
		return slices.ContainsFunc(s.AllProxies, isUnknown) && !slices.ContainsFunc(missing, func(r *eds.Resource) bool { return r.Name == a.Name })
	})
}
