package side

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
)

// hasUnfinishedRoutes reports whether a script or another program seems to complete the routes of a proxy before Envoy gets
// them, so that they may lead to any cluster.
func (s *Index) hasUnfinishedRoutes(p *Proxy) bool {
	isUndefined := func(cluster string) bool { return p.Assignment(cluster) == nil }
	if slices.ContainsFunc(p.RoutedClusters(), isUndefined) || slices.ContainsFunc(p.MirrorClusters(), isUndefined) {
		return true
	}
	if slices.ContainsFunc(p.Chains(), hasEmptyRDS) {
		return true
	}

	entries := map[*eds.Resource]bool{} // static listeners share that of their bootstrap
	for m := range p.settings() {
		entries[s.Places[m].Resource] = true
	}
	for entry := range entries {
		if entry != nil && slices.ContainsFunc(entry.Problems, losesValueOfRoute) {
			return true
		}
	}
	return false
}

func hasEmptyRDS(ch *deployment.Chain) bool {
	return ch.HTTP.GetRds() != nil && len(ch.Config.GetVirtualHosts()) == 0
}

// losesValueOfRoute reports whether a problem is about a value that could not be read, such as "weight: __BLUE__", in a route or
// among the clusters of a TCP proxy. The settings that a route has for a filter do not count.
func losesValueOfRoute(p diag.Problem) bool {
	isBelow := func(field string) bool { return slices.Contains(p.Path, diag.Step{Name: field}) }
	isInRoute := isBelow("routes") || isBelow("weighted_clusters")
	return decode.IsFatal(p.Rule) && isInRoute && !isBelow("typed_per_filter_config")
}
