package deployment

import "slices"

// IsOnlyMember reports whether a cluster belongs to an aggregate cluster, and no route sends it requests directly. d may be nil.
func (d *Deployment) IsOnlyMember(cluster string) bool {
	if d == nil || len(d.AggregatesOver(cluster)) == 0 {
		return false
	}

	isDirect := func(s Sender) bool { return s.Cluster == cluster && s.MayHaveWeight() }
	return !slices.ContainsFunc(d.UsersOf(cluster), func(user *Deployment) bool { return slices.ContainsFunc(user.Senders(cluster), isDirect) })
}
