package clusters

import (
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// isOneOfSeveral reports whether the cluster of an assignment has others too, as it has with overlays. The comparison of the
// routes then knows no hosts, or those of another file.
func isOneOfSeveral(a *workspace.Assignment) bool {
	d := a.Deployment
	routed := d.Assignment(a.ClusterName())
	if routed == nil || !side.IsPairedByName(a.Resource) || d.IsCopy(a.Resource) {
		return false
	}
	return routed.Kind() == eds.KindCluster || d.IsPairedByName(a.Resource) && routed.File != a.File
}
