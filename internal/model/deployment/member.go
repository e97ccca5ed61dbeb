package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// IsOnlyMember reports whether a cluster belongs to an aggregate cluster, and no route sends it requests directly. d may be nil.
func (d *Deployment) IsOnlyMember(cluster string) bool {
	hasIt := func(aggregate *eds.Cluster) bool {
		return slices.Contains(policy.AggregateMembers(aggregate.Message), cluster)
	}
	if d == nil || !slices.ContainsFunc(d.aggregates, hasIt) {
		return false
	}

	isDirect := func(s Sender) bool { return s.Cluster == cluster && s.MayHaveWeight() }
	return !slices.ContainsFunc(d.UsersOf(cluster), func(user *Deployment) bool { return slices.ContainsFunc(user.Senders(cluster), isDirect) })
}
