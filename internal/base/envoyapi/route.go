package envoyapi

import (
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// ClustersOf returns the clusters of an action, which may be nil. One that a header or a plugin chooses is "".
func ClustersOf(action *routev3.RouteAction) []string {
	switch {
	case action == nil:
		return nil
	case action.GetWeightedClusters() == nil:
		return []string{action.GetCluster()}
	}
	return grouping.Map(action.GetWeightedClusters().GetClusters(), (*routev3.WeightedCluster_ClusterWeight).GetName)
}
