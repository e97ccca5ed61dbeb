package deployment

import (
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// clusterInFolder is the name of a cluster, as the files of one folder use it.
type clusterInFolder struct{ dir, cluster string }

// UsersOfHosts is UsersOf for the cluster of an assignment. In an overlay, the routes beside the assignment and those that replace
// others in its build count too, although the cluster may belong to a bootstrap of the base, which has routes of its own.
func (d *Deployment) UsersOfHosts(r *eds.Resource) []*Deployment {
	users := d.UsersOf(r.ClusterName())
	if !d.IsPairedByName(r) {
		return users
	}

	dirs := []string{d.set.locate(r.File).dir}
	for _, x := range d.set.replacementsFor(r) {
		if x.New != "" {
			dirs = append(dirs, d.set.locate(x.New).dir)
		}
	}

	for _, dir := range grouping.Distinct(dirs) {
		if dir != d.set.locate(r.NamedBy.File).dir {
			users = slices.Concat(users, d.set.strayRoutes()[clusterInFolder{dir, r.ClusterName()}])
		}
	}
	return users
}

// Replacement says that Kustomize gives the key of one file in a ConfigMap to another. New is empty if it removes the key. If a key
// has had several files, the earliest comes first.
type Replacement struct{ Old, New string }

// replacementsFor returns those of the build that has an assignment.
func (s *Set) replacementsFor(r *eds.Resource) []Replacement {
	if s.inputs.Replacements == nil {
		return nil
	}
	return s.inputs.Replacements()[filepath.Clean(r.File)]
}

// isReplaced reports whether the build of an assignment has lost a file of its bases.
func (s *Set) isReplaced(file string, r *eds.Resource) bool {
	return slices.ContainsFunc(s.replacementsFor(r), func(x Replacement) bool { return x.Old == filepath.Clean(file) })
}

// replacedBy returns the file whose place another one takes in the build of an assignment, or "".
func (s *Set) replacedBy(file string, r *eds.Resource) string {
	for _, x := range s.replacementsFor(r) {
		if x.New == filepath.Clean(file) {
			return x.Old
		}
	}
	return ""
}

// findStrayRoutes returns the deployments without a bootstrap whose routes lead to a cluster that they do not find.
func (s *Set) findStrayRoutes() map[clusterInFolder][]*Deployment {
	found := map[clusterInFolder][]*Deployment{}
	for _, d := range s.Deployments {
		if d.Bootstrap != nil {
			continue
		}
		for cluster := range d.allSenders() {
			if key := (clusterInFolder{s.locate(d.File).dir, cluster}); d.Assignment(cluster) == nil {
				found[key] = append(found[key], d)
			}
		}
	}
	return found
}
