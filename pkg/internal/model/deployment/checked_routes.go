package deployment

import "github.com/edsctl/edsctl/pkg/eds"

// ChecksAtRoute reports whether an input has the routes of a chain, and they are validated against the hosts of an assignment.
// That takes a listener, and a cluster that has only this assignment.
func (d *Deployment) ChecksAtRoute(c *Chain, r *eds.Resource) bool {
	routes := c.Parts[len(c.Parts)-1]
	if c.Listener == nil || d.set.inputs.Neighbours[routes.File] {
		return false
	}
	target := d.set.groups[d.set.owners[routes.Message]].Assignment(r.ClusterName())
	return target != nil && target.Kind() == eds.KindAssignment && target.File == r.File
}

// IsBesideCluster reports whether an assignment is in the folder of its cluster, or has a named cluster to itself. d may be nil.
func (d *Deployment) IsBesideCluster(r *eds.Resource) bool {
	if d == nil || d.set == nil || r.NamedBy == nil {
		return false
	}
	return d.set.locate(r.File).dir == d.set.locate(r.NamedBy.File).dir || len(d.set.lastResorts[r.Name]) > 0
}

// HasRivals reports whether the cluster of an assignment has other assignments too. d may be nil.
func (d *Deployment) HasRivals(r *eds.Resource) bool {
	return d != nil && d.set != nil && d.set.contested[r.NamedBy]
}
