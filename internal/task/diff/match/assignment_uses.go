package match

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// use identifies, on both sides, the cluster that gets its hosts from an assignment.
type use struct {
	proxies ProxyPair
	file    string // of the cluster, if it belongs to no proxy
	cluster string
}

// usesIn returns the assignment that each cluster holds or loads, or else the one that it asks a server for. It leaves out a use
// that several have.
func (c *Comparison) usesIn(s *side.Index, assignments []workspace.Assignment) map[use]*eds.Resource {
	pairOf := map[*side.Proxy]ProxyPair{}
	for _, p := range c.Proxies {
		pairOf[p.Old], pairOf[p.New] = p, p
	}
	useOf := func(a workspace.Assignment) use {
		name := a.Cluster.Message.GetName()
		if p := s.ProxyOf[a.Deployment]; p != nil {
			return use{proxies: pairOf[p], cluster: name}
		}
		return use{file: s.PairedName(a.Cluster.File), cluster: name}
	}

	uses := map[use]*eds.Resource{}
	withCluster := grouping.Where(assignments, func(a workspace.Assignment) bool { return a.Cluster != nil })
	for _, same := range grouping.By(withCluster, useOf) {
		if own := grouping.Where(same, func(a workspace.Assignment) bool { return isInUse(a.Resource) }); len(own) > 0 {
			same = own
		}
		if len(same) == 1 {
			uses[useOf(same[0])] = same[0].Resource
		}
	}
	return uses
}

// isInUse reports whether an assignment is in its cluster's file, or in one that the cluster references.
func isInUse(r *eds.Resource) bool {
	return r.Cluster != nil && (r.Followed || r.File == r.Cluster.File)
}

// followClusters corrects pairs that were made by file, so that a cluster's new hosts are compared with its old ones wherever
// either are. New hosts from a server keep their pair, because they may be another environment's. Removed assignments stay last.
func (c *Comparison) followClusters(byFile []diff.Pair, before, after map[use]*eds.Resource) []diff.Pair {
	partners := map[*eds.Resource]*eds.Resource{}
	for u, now := range after {
		if was := before[u]; was != nil && isInUse(now) {
			partners[was], partners[now] = now, was
		}
	}

	var pairs, removed []diff.Pair
	for _, p := range byFile {
		rest := p
		if partners[p.Old] != nil {
			rest.Old = nil
		}
		if was := partners[p.New]; was != nil {
			pairs = append(pairs, diff.Pair{Old: was, New: p.New})
			rest.New = nil
		}

		switch left := cmp.Or(rest.New, rest.Old); {
		case left == nil:
		case rest != p && !isInUse(left):
			pairs = append(pairs, c.unlessSame(p, left)...)
		case rest.New == nil:
			removed = append(removed, rest)
		default:
			pairs = append(pairs, rest)
		}
	}
	return append(pairs, removed...)
}

// unlessSame returns the versions of a file that has lost or gained its cluster if they differ, because something outside the
// input may load it. Otherwise it records the unused version as compared.
func (c *Comparison) unlessSame(p diff.Pair, unused *eds.Resource) []diff.Pair {
	if !proto.Equal(p.Old.Assignment, p.New.Assignment) {
		return []diff.Pair{p}
	}
	c.Compared[oldapi.Written(unused).Assignment] = true
	return nil
}
