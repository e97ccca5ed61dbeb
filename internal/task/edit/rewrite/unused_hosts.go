package rewrite

import (
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// UnusedHosts returns the clusters whose load_assignment has other hosts or another policy in a new version of the file,
// although Envoy ignores them. It returns none if any hosts or policy that Envoy uses have changed too.
func (f *File) UnusedHosts(after *eds.File) (clusters []*clusterv3.Cluster) {
	if !slices.ContainsFunc(after.Resources, hasUnusedHosts) {
		return nil
	}

	before := f.File.File
	if f.IsTemplate() { // which was not loaded in the way that new versions are
		before = f.Parse(f.Data)
	}
	if len(before.Resources) != len(after.Resources) {
		return nil
	}

	isSame := func(a, b *endpointv3.LocalityLbEndpoints) bool { return proto.Equal(a, b) }
	for i, r := range after.Resources {
		old := before.Resources[i].Assignment
		hasSameHosts := slices.EqualFunc(old.GetEndpoints(), r.Assignment.GetEndpoints(), isSame)
		hasSamePolicy := proto.Equal(old.GetPolicy(), r.Assignment.GetPolicy())
		switch {
		case hasSameHosts && hasSamePolicy:
		case !hasSamePolicy && r.IsAggregate(): // it applies its own drops
			return nil
		case hasUnusedHosts(r):
			clusters = append(clusters, r.Cluster.Message)
		default:
			return nil
		}
	}
	return clusters
}

// hasUnusedHosts reports whether a resource is the load_assignment of an EDS or aggregate cluster.
func hasUnusedHosts(r *eds.Resource) bool {
	if r.Cluster == nil || r.Cluster.FromFlag || !r.Source.InLoadAssignment() {
		return false
	}
	kind := policy.ClusterType(r.Cluster.Message)
	return kind == policy.TypeEDS || kind == policy.TypeAggregate
}
