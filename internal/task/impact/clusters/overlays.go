package clusters

import (
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// isHiddenFromRoutes reports whether the comparison of some routes to an assignment knows no hosts, or those of another file. That
// happens if its cluster has other assignments too, or an overlay has routes for it.
func isHiddenFromRoutes(a *workspace.Assignment) bool {
	d := a.Deployment
	if d.HasLaterRoutes(a.Resource) {
		return true
	}

	routed := d.Assignment(a.ClusterName())
	if routed == nil || !side.IsPairedByName(a.Resource) || d.IsCopy(a.Resource) {
		return false
	}
	return routed.Kind() == eds.KindCluster || d.IsPairedByName(a.Resource) && routed.File != a.File
}
