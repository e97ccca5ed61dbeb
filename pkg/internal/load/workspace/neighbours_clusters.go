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
	if w.config.ClusterFile != "" {
		return w, nil
	}
	clusters := clustersByFile(others)[AbsPath(name)]
	misshapen := misshapenIn(others)
	if len(clusters) == 0 && !misshapen.has(name) {
		return w, nil
	}
	with := w.derive()
	with.clusters, with.misshapen = clusters, misshapen
	with.clusterDeployments = func() (all []*deployment.Deployment) {
		for _, f := range others {
			for _, r := range f.Used() {
				if d := f.Deployments.Of(r); AbsPath(r.File) == AbsPath(name) && !slices.Contains(all, d) {
					all = append(all, d)
				}
			}
		}
		return all
	}
	return with, nil
}

// clustersByFile returns the clusters that linked files supply to other files, by the absolute path of those.
func clustersByFile(files []*File) map[string]clusterOwners {
	byFile := map[string]clusterOwners{}
	for _, f := range files {
		for _, r := range f.Used() {
			if f.Referenced || r.Cluster == nil || r.Cluster.Unreadable {
				continue
			}
			target, source := AbsPath(r.File), r.Cluster.File
			if AbsPath(source) == target && r.Bootstrap != nil {
				source = r.Bootstrap.File
			}
			if AbsPath(source) == target {
				continue
			}
			if byFile[target] == nil {
				byFile[target] = clusterOwners{}
			}
			byFile[target].add(cmp.Or(r.NamedBy, r))
		}
	}
	return byFile
}
