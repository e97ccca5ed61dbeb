package inputs

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

// clusterNeed says whether --cluster stands in for a server's clusters, which it does if it has one for each named assignment.
func (set *Set) clusterNeed(names []string) source.ClusterNeed {
	lacksCluster := func(name string) bool { return !set.suppliedNames()[name] }
	if set.options.ClusterFile == "" || slices.ContainsFunc(names, lacksCluster) {
		return source.ClustersNeeded
	}
	return source.ClustersSupplied
}

// readSuppliedNames returns the names of the assignments that the clusters of --cluster ask for.
func (set *Set) readSuppliedNames() map[string]bool {
	w, err := workspace.Open(set.cmd.Context(), set.FlagConfig())
	if err != nil {
		return nil // the command's own workspace reports it
	}
	return grouping.Set(w.GivenClusters(), func(r *eds.Resource) string { return r.Name })
}
