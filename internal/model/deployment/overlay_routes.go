package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// clusterInFolder is the name of a cluster, as the files of one folder use it.
type clusterInFolder struct{ dir, cluster string }

// UsersOfHosts is UsersOf for the cluster of an assignment. In an overlay, the routes beside the assignment count too, although
// the cluster may belong to a bootstrap of the base, which has routes of its own.
func (d *Deployment) UsersOfHosts(r *eds.Resource) []*Deployment {
	users := d.UsersOf(r.ClusterName())
	if !d.IsPairedByName(r) {
		return users
	}

	dir := d.set.locate(r.File).dir
	if dir == d.set.locate(r.NamedBy.File).dir {
		return users
	}
	return slices.Concat(users, d.set.strayRoutes()[clusterInFolder{dir, r.ClusterName()}])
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
