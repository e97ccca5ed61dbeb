package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// ShowsAllClusters reports whether a bootstrap has every cluster of its proxy, or loads it from a file that could be read. b may be nil.
func ShowsAllClusters(b *eds.Bootstrap) bool { return b != nil && (!b.HasCDS || b.CDSClusters != nil) }

// HasAllClusters reports whether the input has every cluster of a proxy that is certain to get the served resources. d may be nil.
func (d *Deployment) HasAllClusters() bool {
	if !d.Complete() || d.Bootstrap == nil || d.dumped || d.set.links.HasRival[d.Bootstrap] {
		return false
	}

	// Without CDS it may be a development proxy that only shares a name with the routes, unless an environment lists both.
	hasDeclaredRoutes := len(d.served) > 0 && !d.hasInferredRoutes && !d.set.links.HasServedListeners[d.Bootstrap]
	return d.Bootstrap.HasCDS || hasDeclaredRoutes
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
