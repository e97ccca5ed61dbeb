package eds

import (
	"cmp"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// FromProto returns the resource for an assignment that a management server sends over a state-of-the-world stream. cluster
// is the CDS resource that asks for it and may be nil. If cla is nil, the resource stands for the cluster and its
// load_assignment, if it has one. The messages are not modified.
func FromProto(cla *endpointv3.ClusterLoadAssignment, cluster *clusterv3.Cluster) *Resource {
	return NewLoader(Options{}).FromProto(cla, cluster)
}

// FromProto is like the function of that name, but reports the fields that the loader's Envoy version does not know.
func (l *Loader) FromProto(cla *endpointv3.ClusterLoadAssignment, cluster *clusterv3.Cluster) *Resource {
	source, shape := FromSotW, ShapeAssignment
	if cluster != nil && (cla == nil || policy.ClusterType(cluster) != policy.TypeEDS) {
		source, shape, cla = FromCDS, ShapeCluster, cmp.Or(cla, cluster.GetLoadAssignment())
	}
	body, err := proto.Marshal(cla)
	res := l.Wire(body, envoyapi.V3, shape, nil)
	res.Source, res.Origin = source, OriginCDS
	if err != nil {
		res.Name, res.Absent, res.Unreadable = cla.GetClusterName(), true, true
		res.Problems = []diag.Problem{{Rule: "resource-not-unpackable", Message: "the assignment cannot be serialized: " + err.Error()}}
	}
	if cluster != nil {
		res.Cluster = &Cluster{Message: cluster}
		if cla == nil {
			res.Name, res.Absent = envoyapi.EDSName(cluster), true
		}
	}
	return res
}
