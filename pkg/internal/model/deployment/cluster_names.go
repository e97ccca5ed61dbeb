package deployment

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// RoutedClusters returns the clusters that have Senders, whatever their weights, in the order of their names.
func (d *Deployment) RoutedClusters() []string {
	senders := d.allSenders()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(senders)), func(name string) bool { return len(d.Senders(name)) == 0 })
}

// IsAggregateMember reports whether an aggregate cluster lists a cluster, in this proxy or in another user of it. d may be nil.
func (d *Deployment) IsAggregateMember(cluster string) bool {
	if d == nil {
		return false
	}
	listsIt := func(aggregate *eds.Cluster) bool {
		return slices.Contains(eds.AggregateMembers(aggregate.Message), cluster)
	}
	return slices.ContainsFunc(d.UsersOf(cluster), func(user *Deployment) bool { return slices.ContainsFunc(user.aggregates, listsIt) })
}
