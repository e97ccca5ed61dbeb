package deployment

import (
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/placeholder"
	"github.com/edsctl/edsctl/pkg/eds"
)

// clusterInFolder is the name of a cluster, as the files of one folder use it.
type clusterInFolder struct{ dir, cluster string }

// UsersOfHosts is UsersOf for the cluster of an assignment. In an overlay, the routes beside the assignment and those that are built
// with it count too, although the cluster may belong to a bootstrap of the base, which has routes of its own.
func (d *Deployment) UsersOfHosts(r *eds.Resource) []*Deployment {
	users := d.UsersOf(r.ClusterName())
	if !d.IsPairedByName(r) {
		return users
	}

	dirs := grouping.Map(append(d.set.layersOf(r), r.File), func(file string) string { return d.set.locate(file).dir })
	for _, dir := range grouping.Distinct(dirs) {
		if dir != d.set.locate(r.NamedBy.File).dir {
			users = slices.Concat(users, d.set.strayRoutes()[clusterInFolder{dir, r.ClusterName()}])
		}
	}
	return users
}

// layersOf returns the files that Kustomize builds together with an assignment, earliest first, or nil.
func (s *Set) layersOf(r *eds.Resource) []string {
	if s.inputs.Layers == nil {
		return nil
	}
	return slices.Clip(s.inputs.Layers()[filepath.Clean(r.File)])
}

// isBuiltWith reports whether a file is among the layers of an assignment.
func (s *Set) isBuiltWith(file string, r *eds.Resource) bool {
	return slices.Contains(s.layersOf(r), filepath.Clean(file))
}

// isOverlaid reports whether a later layer of an assignment replaces a file, because it has the same name or is one of its namesakes.
func (s *Set) isOverlaid(file string, r *eds.Resource, namesakes []string) bool {
	layers := s.layersOf(r)
	i := slices.Index(layers, filepath.Clean(file))
	return i >= 0 && slices.ContainsFunc(layers[i+1:], func(later string) bool {
		return deployedName(later) == deployedName(file) || slices.Contains(namesakes, later)
	})
}

func deployedName(file string) string {
	name, _ := placeholder.RenderedName(filepath.Base(file))
	return name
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
