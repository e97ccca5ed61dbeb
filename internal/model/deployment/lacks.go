package deployment

import "github.com/edsctl/edsctl/pkg/eds"

// ShowsAllClusters reports whether a bootstrap has every cluster of its proxy, or loads it from a file that could be read. b may be nil.
func ShowsAllClusters(b *eds.Bootstrap) bool { return b != nil && (!b.HasCDS || b.CDSClusters != nil) }

// Lacks reports whether the deployment is Complete and has no cluster of that name. A name that several nearby files
// define is ambiguous, but not missing. d may be nil.
func (d *Deployment) Lacks(cluster string) bool {
	if !d.Complete() || d.Assignment(cluster) != nil {
		return false
	}
	if d.bootstrapIsComplete() {
		return true
	}
	nearby, _ := d.set.clusters.nearest(cluster, d.set.locate(d.File), parentDirectory)
	return len(nearby) == 0
}

// BaseLacks reports whether the proxy of BaseOf lacks a cluster. A patch could add one that another input defines. d may be nil.
func (d *Deployment) BaseLacks(file, cluster string) bool {
	if d == nil || d.set == nil {
		return false
	}
	if _, isDefined := d.set.clusterFiles[cluster]; isDefined {
		return false
	}

	base := d.BaseOf(file)
	return base != nil && ShowsAllClusters(base.Bootstrap) && base.Lacks(cluster) && !base.HasTemplatedCluster()
}
