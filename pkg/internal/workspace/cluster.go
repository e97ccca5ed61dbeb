package workspace

import (
	"cmp"
	"context"
	"fmt"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/validate"
)

// loadClusters reads Config.ClusterFile: a Cluster, a CDS response or a bootstrap.
func (w *Workspace) loadClusters(ctx context.Context) error {
	files, err := w.FindAll(ctx, w.config.ClusterFile)
	if err != nil {
		return fmt.Errorf("--cluster: %w", err)
	}
	// The profile's format and shape describe the assignments, not this file.
	loader := w.loader(Profile{Validation: validate.Options{EnvoyVersion: w.config.Profile.Validation.EnvoyVersion}})
	for _, file := range files {
		data, err := w.config.ReadFile(ctx, file)
		if err != nil {
			return fmt.Errorf("--cluster: %s: %w", file.Name, err)
		}
		w.clusterFiles = append(w.clusterFiles, eds.FollowedFile{Name: file.Name, Source: data})
		for _, r := range loader.Load(file.Name, data, true).Own() {
			if r.Cluster != nil && r.NamedBy == nil && !r.Superseded {
				w.clusters = append(w.clusters, r)
			}
		}
	}
	if len(w.clusters) == 0 {
		return hint.With(fmt.Errorf("--cluster: no cluster found in %s", w.config.ClusterFile), "give a file with a Cluster, a CDS response or a bootstrap")
	}
	return nil
}

// attachClusters gives each resource the cluster from Config.ClusterFile that asks for it. If that file has a single
// cluster, it applies to every resource without one.
func (w *Workspace) attachClusters(resources []*eds.Resource, p Profile) {
	for _, r := range resources {
		if owner := w.clusterFor(r); owner != nil {
			AttachCluster(r, owner, p)
		}
	}
}

func (w *Workspace) clusterFor(res *eds.Resource) *eds.Resource {
	for _, r := range w.clusters {
		if r.Name == cmp.Or(res.NamedBy, res).Name {
			return r
		}
	}
	if len(w.clusters) == 1 && res.Cluster == nil {
		return w.clusters[0]
	}
	return nil
}

// AttachCluster gives r the cluster and the bootstrap of another resource.
func AttachCluster(r, owner *eds.Resource, p Profile) {
	cluster := *owner.Cluster
	cluster.FromFlag = true
	r.Cluster, r.Bootstrap, r.Dumped = &cluster, owner.Bootstrap, owner.Dumped
	if owner.Shape == eds.ShapeCDS && p.Validation.Origin == "" {
		r.Origin = eds.OriginCDS
	}
	if cluster.Message.GetLoadAssignment() != nil && eds.ClusterType(cluster.Message) != eds.TypeEDS && p.Validation.Source == "" {
		r.Source = eds.FromCDS // it takes the place of the cluster's own load_assignment
	}
}
