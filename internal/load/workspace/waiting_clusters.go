package workspace

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// waitingClusters are those that ask a server for an assignment which the files lack.
type waitingClusters struct {
	byRequest, byOwnName clusterIndex
	isAsked              map[request]bool // also if a file has the assignment
}

type clusterIndex map[request]*eds.Resource

// anyFolder is the folder of the clusters from Config.ClusterFile.
const anyFolder = "*"

func (x clusterIndex) find(folder, name string) *eds.Resource {
	return cmp.Or(x[request{folder, name}], x[request{anyFolder, name}])
}

// findWaiting finds none if every assignment of the inputs has its cluster.
func (w *Workspace) findWaiting(inputs []*eds.Resource, neighbours []*File) waitingClusters {
	if !slices.ContainsFunc(inputs, lacksCluster) {
		return waitingClusters{}
	}

	resources := slices.Concat(inputs, slices.Concat(grouping.Map(neighbours, (*File).writtenResources)...))
	isSupplied := map[request]bool{}
	for _, r := range resources {
		if r.Kind() == eds.KindAssignment && !isInline(r) {
			isSupplied[request{w.folderOf(r.File), r.Name}] = true
			isSupplied[request{anyFolder, r.Name}] = true
		}
	}

	waiting := waitingClusters{clusterIndex{}, clusterIndex{}, map[request]bool{}}
	add := func(folder string, r *eds.Resource) {
		if !awaitsServer(r) {
			return
		}
		key := request{folder, r.Name}
		waiting.isAsked[key] = true
		if !isSupplied[key] {
			waiting.byRequest[key] = r
			waiting.byOwnName[request{folder, r.ClusterName()}] = r
		}
	}
	for _, r := range resources {
		add(w.folderOf(r.File), r)
	}
	for _, name := range slices.Sorted(maps.Keys(w.clusters)) {
		add(anyFolder, w.clusters[name][0])
	}
	return waiting
}
