package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// ShowsAllClusters reports whether a bootstrap has every cluster of its proxy, or loads it from a file that could be read. b may be nil.
func ShowsAllClusters(b *eds.Bootstrap) bool { return b != nil && (!b.HasCDS || b.CDSClusters != nil) }

// HasAllClusters reports whether the input has the whole CDS response, and the one bootstrap that asks for it. A bootstrap without
// CDS may be that of a development proxy, which only shares a name with the routes. One of several is only a guess. d may be nil.
func (d *Deployment) HasAllClusters() bool {
	return d.Complete() && d.Bootstrap != nil && d.Bootstrap.HasCDS && !d.dumped && !d.set.links.HasRival[d.Bootstrap]
}

// Lacks reports whether the deployment is Complete and has no cluster of that name. d may be nil.
func (d *Deployment) Lacks(cluster string) bool { return d.Complete() && !d.FindsCluster(cluster) }

// FindsCluster reports whether the input has a cluster of that name for the deployment. A name that several files define is
// ambiguous, but not missing. d may be nil.
func (d *Deployment) FindsCluster(name string) bool {
	if d == nil {
		return false
	}
	_, isReached := d.reached[name]
	isSupplied := slices.ContainsFunc(d.suppliers, func(supplier *Deployment) bool { return supplier.clusters[name] != nil })
	return d.Assignment(name) != nil || (isReached || isSupplied) && !d.ClientLacks(name)
}
