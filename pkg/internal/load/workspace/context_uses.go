package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// prefersAnother reports whether a cluster that asks for a name is left to OtherUses. One cluster is taken for each name in the
// file, or else the first, which then rejects the file.
func (f *File) prefersAnother(name string, taken, found clusterOwners) bool {
	if slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Name == name }) {
		return len(taken[name]) > 0
	}
	return len(taken) > 0 || slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return found[r.Name] != nil })
}

// otherClustersOf returns the clusters that load the file of an assignment for its sake, besides its own.
func (f *File) otherClustersOf(r *eds.Resource) []*eds.Resource {
	return slices.DeleteFunc(slices.Clone(f.otherClusters), func(owner *eds.Resource) bool { return owner.Name != r.Name && len(f.Resources) > 1 })
}

// withOtherUses returns the content of a file, followed by a copy of each assignment for each of its other clusters.
func (f *File) withOtherUses() *eds.File {
	if len(f.otherClusters) == 0 {
		return f.File
	}
	content := *f.File
	content.Resources = slices.Clip(f.Resources)
	for _, r := range f.Resources {
		for _, owner := range f.otherClustersOf(r) {
			use := new(*r)
			AttachCluster(use, owner, f.Profile)
			content.Resources = append(content.Resources, use)
		}
	}
	return &content
}

// OtherUses returns copies of two versions of an assignment for each further cluster that loads its file. Those of the newer
// version count, unless it has no cluster.
func OtherUses(was, now *Assignment, p Profile) (uses [][2]*Assignment) {
	if was == nil || now == nil {
		return nil
	}
	owners := now.otherClusters
	if now.Cluster == nil {
		owners = was.otherClusters
	}
	for _, owner := range owners {
		use := [2]*Assignment{new(*was), new(*now)}
		for _, a := range use {
			a.Resource = new(*a.Resource)
			AttachCluster(a.Resource, owner, p)
		}
		uses = append(uses, use)
	}
	return uses
}
