package obstacle

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// IsRefused reports whether a client has a use for the configuration of a result, but does not accept it.
func IsRefused(r *simulate.Result) bool {
	return !r.Accepted() && r.Verdict != string(diag.NotApplicable)
}

// AsIfSound returns options under which a client accepts every cluster.
func AsIfSound(o *simulate.Options, client diag.Client) *simulate.Options {
	plain, out := *o, *o
	plain.AssumeAccepted, out.AssumeAccepted = true, true
	out.Clusters = soundClusters{o.Clusters, client, &plain}
	return &out
}

// soundClusters stands in for the clusters whose errors leave no shares to compute, such as a port that is not a number.
// Requests are then followed as far as the cluster, as for one whose endpoints come from a management server.
type soundClusters struct {
	simulate.ClusterSet
	client  diag.Client
	options *simulate.Options
}

func (s soundClusters) Assignment(name string) *eds.Resource {
	r := s.ClusterSet.Assignment(name)
	if r == nil || r.Cluster == nil {
		return r
	}
	if result, err := simulate.FromResource(r, s.client, s.options); err != nil || !IsRefused(result) {
		return r
	}
	standIn := eds.AbsentResource(r.File)
	standIn.Name, standIn.Assignment = name, &endpointv3.ClusterLoadAssignment{ClusterName: name}
	standIn.Cluster = &eds.Cluster{File: r.Cluster.File, Message: &clusterv3.Cluster{
		Name: name, ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
	}}
	return standIn
}
