package deployment

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RoutedClusters returns the clusters that have Senders, whatever their weights, in the order of their names.
func (d *Deployment) RoutedClusters() []string {
	senders := d.allSenders()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(senders)), func(name string) bool { return len(d.Senders(name)) == 0 })
}

// HasTemplatedCluster reports whether the name of a cluster has a placeholder, and so may become any. d may be nil.
func (d *Deployment) HasTemplatedCluster() bool {
	if d == nil {
		return false
	}
	d.routing.findTemplated.Do(func() {
		d.routing.hasTemplated = slices.ContainsFunc(slices.Collect(maps.Keys(d.clusters)), eds.HasPlaceholder)
	})
	return d.routing.hasTemplated
}

// IsAggregateMember reports whether an aggregate cluster lists a cluster, in this proxy or in another user of it. d may be nil.
func (d *Deployment) IsAggregateMember(cluster string) bool {
	if d == nil {
		return false
	}
	return slices.ContainsFunc(d.UsersOf(cluster), func(user *Deployment) bool { return user.aggregateMembers()[cluster] })
}

func (d *Deployment) aggregateMembers() map[string]bool {
	d.routing.indexMembers.Do(func() {
		d.routing.isMember = map[string]bool{}
		for _, aggregate := range d.aggregates {
			for _, member := range policy.AggregateMembers(aggregate.Message) {
				d.routing.isMember[member] = true
			}
		}
	})
	return d.routing.isMember
}
