package workspace

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// GivenClusters returns the entries of the clusters in Config.ClusterFile, sorted by the names that they ask for.
func (w *Workspace) GivenClusters() (entries []*eds.Resource) {
	for _, name := range slices.Sorted(maps.Keys(w.clusters)) {
		entries = append(entries, w.clusters[name]...)
	}
	return entries
}
