package impact

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file judges the assignments that only a name links to their clusters.

func isPairedByName(r *eds.Resource) bool { return r.NamedBy != nil && !r.Followed }

func shareFolder(a, b string) bool { return deployment.DirectoryOf(a) == deployment.DirectoryOf(b) }

// hasFolderCluster reports whether the cluster of an assignment was found by name, outside the compared paths.
func (s *side) hasFolderCluster(r *eds.Resource) bool {
	return isPairedByName(r) && s.Unnamed[r.Cluster.File]
}

// servedEdits names the assignments of some targets that are edited, as opposed to added or removed. ok reports whether the
// targets differ only in assignments whose clusters come from their folder.
func (c *chainComparison) servedEdits(targets []simulate.Target) (names []string, ok bool) {
	if len(c.was.Unnamed)+len(c.now.Unnamed) == 0 {
		return nil, false
	}

	for _, t := range targets {
		was, now := c.proxies.Old.Assignment(t.Cluster), c.proxies.New.Assignment(t.Cluster)
		if was == nil || now == nil || !proto.Equal(clusterOf(was), clusterOf(now)) {
			return nil, false
		}
		if proto.Equal(was.Assignment, now.Assignment) {
			continue
		}

		ok = c.was.hasFolderCluster(was) || c.now.hasFolderCluster(now)
		if !ok {
			return nil, false
		}
		if was.Kind() == now.Kind() && !slices.Contains(names, now.Name) {
			names = append(names, now.Name)
		}
	}
	return names, ok
}

// proxyAwaiting returns a proxy in the folder of a removed assignment that uses its cluster, which now asks for it in vain. It may
// return nil. old is the side that has the assignment.
func (s *side) proxyAwaiting(removed *eds.Resource, old *side) *proxy {
	if !isPairedByName(removed) || !shareFolder(removed.File, removed.Cluster.File) {
		return nil
	}

	name, files := removed.ClusterName(), old.clusterFilesOf(removed)
	for _, p := range s.proxies {
		cluster := p.Assignment(name)
		if cluster == nil || lacksEDS(cluster) || !files[cluster.Cluster.File] {
			continue
		}
		isUnpaired := cluster.Kind() == eds.KindCluster && slices.Contains(s.clusters, cluster)
		asksInVain := isUnpaired && cluster.Name == removed.Name
		if asksInVain && shareFolder(p.File, cluster.File) && p.sendsTo(name) {
			return p
		}
	}
	return nil
}

// clusterFilesOf returns the files with the cluster of an assignment, and with the equal clusters that share it.
func (s *side) clusterFilesOf(r *eds.Resource) map[string]bool {
	files := map[string]bool{r.Cluster.File: true}
	for _, p := range s.proxies {
		if own := p.Assignment(r.ClusterName()); own != nil && own.File == r.File {
			files[own.Cluster.File] = true
		}
	}
	return files
}

// sendsTo is like uses, but leaves out the routes that give a cluster a weight of 0.
func (p *proxy) sendsTo(cluster string) bool {
	if !p.uses(cluster) {
		return false
	}
	return p.mayCall(cluster) || !route.SelectedSubsets(p.Deployment, cluster, &simulate.Options{}).IsIdle()
}

// isOverlay reports whether an assignment is one of several for a cluster, which all get the requests of the same routes. The
// comparison of those routes then knows no hosts.
func (s *side) isOverlay(a *workspace.Assignment) bool {
	routed := a.Deployment.Assignment(a.ClusterName())
	if !isPairedByName(a.Resource) || routed == nil || routed.Kind() != eds.KindCluster {
		return false
	}

	base := a.Cluster.File
	isOfOneEnvironment := func(d *deployment.Deployment) bool {
		isCommon := shareFolder(d.File, base) && deployment.LabelOf(d.File).IsEmpty()
		return !isCommon && deployment.NameOf(d.File) != deployment.NameOf(base)
	}
	if !s.hasFolderCluster(a.Resource) && slices.ContainsFunc(a.Deployment.UsersOf(a.ClusterName()), isOfOneEnvironment) {
		return false
	}
	if shareFolder(a.File, base) || deployment.IsInCommonDirectory(base) {
		return true
	}

	// Below a folder that has hosts of its own, a namesake is more likely an example or a fixture.
	return !slices.ContainsFunc(s.Assignments, func(other workspace.Assignment) bool {
		return other.NamedBy == a.NamedBy && shareFolder(other.File, base)
	})
}
