package selector

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"
)

// clusterNamespace is the metadata namespace in which a group carries the name of its cluster.
const clusterNamespace = "edsctl.cluster"

// InCluster returns a view of an assignment in which cluster=NAME matches the given name instead of cluster_name. The
// name is stored in the groups, in place of their metadata, so that groups of several views can form one assignment.
// Endpoints are shared with the original.
func InCluster(cla *endpointv3.ClusterLoadAssignment, name string) *endpointv3.ClusterLoadAssignment {
	label := &corev3.Metadata{FilterMetadata: map[string]*structpb.Struct{
		clusterNamespace: {Fields: map[string]*structpb.Value{"name": structpb.NewStringValue(name)}},
	}}
	view := &endpointv3.ClusterLoadAssignment{ClusterName: cla.GetClusterName(), Policy: cla.GetPolicy()}
	for _, g := range cla.GetEndpoints() {
		view.Endpoints = append(view.Endpoints, &endpointv3.LocalityLbEndpoints{
			Locality: g.GetLocality(), Priority: g.GetPriority(), LoadBalancingWeight: g.GetLoadBalancingWeight(),
			LbEndpoints: g.GetLbEndpoints(), Metadata: label,
		})
	}
	return view
}

func clusterOf(group *endpointv3.LocalityLbEndpoints) string {
	return group.GetMetadata().GetFilterMetadata()[clusterNamespace].GetFields()["name"].GetStringValue()
}

// withClusterNames makes cluster=NAME match the cluster_name of an assignment that did not come from InCluster.
func (s Selector) withClusterNames(cla *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment {
	needed := slices.ContainsFunc(s.terms, func(t term) bool { return t.key == "cluster" })
	if needed && len(cla.GetEndpoints()) > 0 && clusterOf(cla.GetEndpoints()[0]) == "" {
		return InCluster(cla, cla.GetClusterName())
	}
	return cla
}
