package eds

import "cmp"

// ClusterName returns the name of the resource's cluster, or the resource's own if the input does not have that.
func (r *Resource) ClusterName() string {
	if r.Cluster != nil {
		return r.Cluster.Message.GetName()
	}
	return cmp.Or(r.status.GetName(), r.Name)
}

// HasName reports whether the assignment or its cluster has the given name.
func (r *Resource) HasName(name string) bool {
	if r.Name == name {
		return true
	}
	if r.ClusterName() != name {
		return false
	}

	c := r.Cluster
	if c == nil || !c.FromFlag {
		return true
	}
	// A lone cluster from --cluster is attached to every assignment, but its name stands only for the one that it asks for.
	return r.Name == cmp.Or(c.Message.GetEdsClusterConfig().GetServiceName(), c.Message.GetLoadAssignment().GetClusterName(), name)
}
