package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/validate"
)

// loadClusters reads the clusters of --cluster FILE: a Cluster, a CDS response or a bootstrap. The resources hold the
// clusters and what is around them.
func (v *validation) loadClusters(ctx context.Context, name string) error {
	files, err := input.Find(ctx, []string{name}, input.Options{Stdin: v.env.Stdin, MaxBytes: v.options.maxBytes})
	if err != nil {
		return fmt.Errorf("--cluster: %w", err)
	}
	for _, file := range files {
		data, err := file.Read(ctx)
		if err != nil {
			return fmt.Errorf("--cluster: %s: %w", file.Name, err)
		}
		v.clusterFiles = append(v.clusterFiles, eds.FollowedFile{Name: file.Name, Source: data})
		for _, r := range v.loaders.of(&profile{envoyVersion: v.options.envoyVersion}).Load(file.Name, data, true).Own() {
			if r.Cluster != nil && r.NamedBy == nil && !r.Superseded {
				v.clusters = append(v.clusters, r)
			}
		}
	}
	if len(v.clusters) == 0 {
		return withHint(fmt.Errorf("--cluster: no cluster found in %s", name), "give a file with a Cluster, a CDS response or a bootstrap")
	}
	return nil
}

// surround gives resources the cluster of --cluster that asks for them, and what is around that cluster. A file with a
// single cluster is meant for all of them that have none of their own.
func (v *validation) surround(resources []*eds.Resource, p *profile) {
	for _, r := range resources {
		around := v.clusterFor(r)
		if around == nil {
			continue
		}
		putInto(r, around, p)
	}
}

// putInto gives a resource the cluster of another one, and what is around that.
func putInto(r, around *eds.Resource, p *profile) {
	cluster := *around.Cluster
	cluster.FromFlag = true
	r.Cluster, r.Bootstrap, r.Dumped = &cluster, around.Bootstrap, around.Dumped
	if around.Shape == eds.ShapeCDS && p.origin == "" {
		r.Origin = eds.OriginCDS
	}
	if cluster.Message.GetLoadAssignment() != nil && eds.ClusterType(cluster.Message) != eds.TypeEDS && p.source == "" {
		r.Source = eds.FromCDS // it is judged in the place of the cluster's own
	}
}

func (v *validation) clusterFor(res *eds.Resource) *eds.Resource {
	for _, r := range v.clusters {
		if r.Name == cmp.Or(res.NamedBy, res).Name {
			return r
		}
	}
	if len(v.clusters) == 1 && res.Cluster == nil {
		return v.clusters[0]
	}
	return nil
}

// clusterFileNames are the files that --cluster stands for.
func (v *validation) clusterFileNames() (names []string) {
	for _, f := range v.clusterFiles {
		names = append(names, f.Name)
	}
	return names
}

// noteUnmatched tells of the assignments that no cluster of --cluster asks for: mostly a name is misspelt.
func (v *validation) noteUnmatched(resources []validate.Resource) {
	for i := range resources {
		if r := &resources[i]; len(v.clusters) > 0 && r.Cluster == nil && !r.Absent {
			fmt.Fprintf(v.env.Stderr, "edsctl: --cluster: no cluster in %s asks for %q: it is judged without one\n", v.options.clusterFile, r.Name)
		}
	}
}
