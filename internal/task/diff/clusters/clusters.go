package clusters

import (
	"cmp"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

func clusterKey(s *side.Index, r *eds.Resource) pairing.Key {
	file := s.PairedName(cmp.Or(r.Bootstrap, &eds.Bootstrap{File: r.Cluster.File}).File)
	if r.Embedded {
		file = s.PathOf(r)
	}
	return pairing.Key{Name: r.Cluster.Message.GetName(), File: file}
}

// CompareClusters compares the clusters that were not compared with an assignment, such as those whose endpoints come from
// a management server.
func (c *Comparer) CompareClusters() error {
	if c.Old.Live.Scheme != "" || c.New.Live.Scheme != "" {
		return nil
	}
	if c.Name != "" && !c.ShowsNamedClusters() {
		return nil
	}
	bothHaveClusters := len(c.Old.Clusters) > 0 && len(c.New.Clusters) > 0
	if !c.BothWhole() && !bothHaveClusters {
		return nil
	}

	oldKey := func(r *eds.Resource) pairing.Key { return clusterKey(c.Old, r) }
	newKey := func(r *eds.Resource) pairing.Key { return clusterKey(c.New, r) }
	for _, p := range match.ByKeys(c.Old.Clusters, c.New.Clusters, oldKey, newKey) {
		either := cmp.Or(p.New, p.Old)
		if c.Name != "" && !c.IsNamed(either.ClusterName()) {
			continue
		}

		oldIsCovered := p.Old == nil || c.Old.SeenClusters[side.ClusterIDOf(p.Old)]
		newIsCovered := p.New == nil || c.New.SeenClusters[side.ClusterIDOf(p.New)]
		changesKind := p.Old != nil && p.New != nil && p.Old.Kind() != p.New.Kind()
		if oldIsCovered && newIsCovered && !changesKind {
			continue
		}

		c.Compared[side.ClusterOf(p.Old)] = true
		c.Compared[side.ClusterOf(p.New)] = true
		was, now := side.ClusterPlace(p.Old), side.ClusterPlace(p.New)
		r := result.New(either.Cluster.Message.GetName(), was.File, now.File)
		switch {
		case p.Old != nil && p.New != nil:
			source.AlignClusters(p.Old, p.New)
			r.Changes = c.clusterChanges(diff.Pair(p), false)
			c.checkCluster(r, clusterPair{Pair: diff.Pair(p), oldProxy: deploymentOf(c.Old, p.Old), newProxy: deploymentOf(c.New, p.New)})
		case !c.BothWhole() && c.Old.HasDumpedClusters() != c.New.HasDumpedClusters(): // a dump also has the clusters from a management server
			continue
		case p.Old == nil:
			r.Changes = []diff.Change{c.Located(diff.Change{Kind: result.KindClusterAdded, New: r.Name, Effect: diff.Computed}, was, now)}
		case c.ClusterOutlivesProxy(p.Old), c.LeavesWithService(r.Name):
			continue
		default:
			r.Changes = []diff.Change{c.Located(diff.Change{Kind: result.KindClusterRemoved, Old: r.Name, Effect: diff.Computed}, was, now)}
			c.checkUnused(r, p.Old)
		}

		c.ClustersChanged = c.ClustersChanged || !r.Same()
		c.Add(r)
	}
	return nil
}

// clusterChanges compares the clusters of a pair. The effect of load balancing settings is computed only with endpoints.
func (c *Comparer) clusterChanges(p diff.Pair, hasEndpoints bool) (changes []diff.Change) {
	for _, d := range measure.ClusterDifferences(p.Old.Cluster.Message, p.New.Cluster.Message) {
		if c.Meshes.Translated() && measure.IsMeshSideEffect(&d, p.Old.Cluster.Message, p.New.Cluster.Message) {
			continue
		}

		change := measure.ChangeOf(c.Comparison, diff.Cluster, &d, side.ClusterPlace(p.Old), side.ClusterPlace(p.New))
		if len(d.Fields) > 0 {
			change.Field = string(d.Fields[0].Name())
		}
		canCompute := hasEndpoints && change.Effect == diff.NotComputed
		if canCompute && (balances(&d) || renamesEDSFile(&d, p)) {
			change.Effect = diff.Computed
		}
		changes = append(changes, change)
	}
	return changes
}

// balances reports whether the shares of a cluster show the effect of a difference in it.
func balances(d *protodiff.Difference) bool {
	return len(d.Fields) > 0 && balancingField(string(d.Fields[0].Name())) && measure.ClassOf(d.Fields) == fieldclass.Modelled
}

// renamesEDSFile reports whether a difference only gives the EDS file another name in the same directory, and both files
// were read. Another directory may not exist in the proxy, even if the file was found by the end of its path.
func renamesEDSFile(d *protodiff.Difference, p diff.Pair) bool {
	directory := func(r *eds.Resource) string {
		config := r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
		return path.Dir(envoyapi.SourceFile(config))
	}

	changesPath := d.Through("eds_config") && d.Through("path") && !d.Through("watched_directory")
	bothRead := p.Old.Followed && p.New.Followed
	return changesPath && bothRead && directory(p.Old) == directory(p.New)
}

// deploymentOf returns the deployment of one of a side's clusters, or nil.
func deploymentOf(s *side.Index, cluster *eds.Resource) *deployment.Deployment {
	for _, p := range s.AllProxies {
		if slices.Contains(p.Clusters, cluster) {
			return p.Deployment
		}
	}
	return nil
}
