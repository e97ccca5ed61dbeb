package clusters

import (
	"slices"

	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file judges the assignments that only a name links to their clusters.

func shareFolder(a, b string) bool { return deployment.DirectoryOf(a) == deployment.DirectoryOf(b) }

// proxyAwaiting returns a proxy in the folder of a removed assignment that uses its cluster, which now asks for it in vain. It may
// return nil. old is the side that has the assignment.
func proxyAwaiting(s *side.Index, removed *eds.Resource, old *side.Index) *side.Proxy {
	if !side.IsPairedByName(removed) || !shareFolder(removed.File, removed.Cluster.File) {
		return nil
	}

	name, files := removed.ClusterName(), clusterFilesOf(old, removed)
	for _, p := range s.AllProxies {
		cluster := p.Assignment(name)
		if cluster == nil || side.LacksEDS(cluster) || !files[cluster.Cluster.File] {
			continue
		}
		isUnpaired := cluster.Kind() == eds.KindCluster && slices.Contains(s.Clusters, cluster)
		asksInVain := isUnpaired && cluster.Name == removed.Name
		if asksInVain && shareFolder(p.File, cluster.File) && sendsTo(p, name) {
			return p
		}
	}
	return nil
}

// clusterFilesOf returns the files with the cluster of an assignment, and with the equal clusters that share it.
func clusterFilesOf(s *side.Index, r *eds.Resource) map[string]bool {
	files := map[string]bool{r.Cluster.File: true}
	for _, p := range s.AllProxies {
		if own := p.Assignment(r.ClusterName()); own != nil && own.File == r.File {
			files[own.Cluster.File] = true
		}
	}
	return files
}

// sendsTo is like Proxy.Uses, but leaves out the routes that give a cluster a weight of 0.
func sendsTo(p *side.Proxy, cluster string) bool {
	if !p.Uses(cluster) {
		return false
	}
	return p.MayCall(cluster) || !route.SelectedSubsets(p.Deployment, cluster, &simulate.Options{}).IsIdle()
}
