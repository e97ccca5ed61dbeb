package workspace

import (
	"cmp"
	"context"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// WithClustersFor returns a workspace that gives the assignments of a file the clusters and bootstraps that use them in
// other files, as Config.ClusterFile would. It returns w if no other file uses it, or if a ClusterFile is set.
func (w *Workspace) WithClustersFor(_ context.Context, name string, others []*File) (*Workspace, error) {
	with := w.derive()
	with.clusters, with.misshapen = clusterOwners{}, misshapenIn(others)

	var deployments []*deployment.Deployment
	hasSubsets := false // then the routes in other files matter, wherever the cluster is
	target := AbsPath(name)
	for _, f := range others {
		for _, r := range f.Used() {
			hasCluster := r.Cluster != nil && !r.Cluster.Unreadable
			if f.Referenced || !hasCluster || AbsPath(r.File) != target {
				continue
			}
			if d := f.Deployments.Of(r); !slices.Contains(deployments, d) {
				deployments = append(deployments, d)
			}
			hasSubsets = hasSubsets || r.HasSubsets()

			hasClusterElsewhere := AbsPath(r.Cluster.File) != target
			hasBootstrapElsewhere := r.Bootstrap != nil && AbsPath(r.Bootstrap.File) != target
			if hasClusterElsewhere || hasBootstrapElsewhere {
				with.clusters.add(cmp.Or(r.NamedBy, r))
			}
		}
	}

	isUsed := len(with.clusters) > 0 || with.misshapen.has(name) || hasSubsets
	if w.config.ClusterFile != "" || !isUsed {
		return w, nil
	}
	with.clusterDeployments = func() []*deployment.Deployment { return deployments }
	return with, nil
}
