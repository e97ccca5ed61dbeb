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

// ClusterNames returns the sorted names of its own clusters, and of those that its routes were paired with.
func (d *Deployment) ClusterNames() []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(d.clusters)), maps.Keys(d.reached))
	return slices.Compact(slices.Sorted(slices.Values(names)))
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

// AggregatesOver returns the aggregate clusters of the proxy that list a cluster.
func (d *Deployment) AggregatesOver(cluster string) []*eds.Cluster {
	d.routing.indexMembers.Do(func() {
		d.routing.aggregatesOver = map[string][]*eds.Cluster{}
		for _, aggregate := range d.aggregates {
			for _, member := range policy.AggregateMembers(aggregate.Message) {
				d.routing.aggregatesOver[member] = append(d.routing.aggregatesOver[member], aggregate)
			}
		}
	})
	return d.routing.aggregatesOver[cluster]
}
