package deployment

import "github.com/edsctl/edsctl/pkg/eds"

// ShowsAllClusters reports whether a bootstrap has every cluster of its proxy, or loads it from a file that could be read. b may be nil.
func ShowsAllClusters(b *eds.Bootstrap) bool { return b != nil && (!b.HasCDS || b.CDSClusters != nil) }

// Lacks reports whether the deployment is Complete and has no cluster of that name. A name that several files define is ambiguous,
// but not missing. d may be nil.
func (d *Deployment) Lacks(cluster string) bool {
	if !d.Complete() || d.Assignment(cluster) != nil {
		return false
	}
	_, isAmbiguous := d.reached[cluster]
	return !isAmbiguous || d.ClientLacks(cluster)
}
