package workspace

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
)

// prefersAnother reports whether a cluster that asks for a name is left to OtherUses. One cluster is taken for each name in the
// file, or else the first, which then rejects the file.
func (f *File) prefersAnother(name string, taken, found clusterOwners) bool {
	if slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Name == name }) {
		return len(taken[name]) > 0
	}
	return len(taken) > 0 || slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return found[r.Name] != nil })
}

// repeat returns a copy of each subject that has a user among the inputs and a loader outside them, as the loaders use it. A
// comparison pairs each assignment once, so there the user gets their clusters instead.
func (w *Workspace) repeat(subjects []*File, users map[*File]*reference, loaders []*File) (repeated []*File) {
	loaded := map[string]bool{}
	for _, f := range loaders {
		maps.Copy(loaded, grouping.Set(f.Followed, AbsPath))
	}
	subjects = slices.DeleteFunc(subjects, func(f *File) bool { // the view of a user includes the files that it references
		return users[f] == nil || users[f].file.view != nil || !loaded[AbsPath(f.Name)]
	})
	for i, f := range subjects {
		repeated = append(repeated, w.Parse(users[f].name, f.original, f.Named))
		repeated[i].isRepeated = true
	}
	w.linkToNeighbours(repeated, repeated, loaders)
	if !w.config.Compared {
		return repeated
	}
	for i, f := range repeated {
		user := users[subjects[i]].file
		user.notes = append(user.notes, f.notes...)
		for _, owner := range slices.Concat(f.Resources, f.otherClusters[f.Name]) {
			if owner.Cluster != nil {
				user.addOtherCluster(f.Name, owner)
			}
		}
	}
	return nil
}

func (f *File) addOtherCluster(loaded string, owner *eds.Resource) {
	if f.otherClusters == nil {
		f.otherClusters = map[string][]*eds.Resource{}
	}
	f.otherClusters[loaded] = append(f.otherClusters[loaded], owner)
}

// otherClustersOf returns the clusters that load the file of an assignment for its sake, besides its own.
func (f *File) otherClustersOf(r *eds.Resource) []*eds.Resource {
	isSibling := func(other *eds.Resource) bool { return other.File == r.File && other.Name != r.Name }
	return slices.DeleteFunc(slices.Clone(f.otherClusters[r.File]), func(owner *eds.Resource) bool {
		return owner.Name != r.Name && slices.ContainsFunc(f.Resources, isSibling)
	})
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
