package side

import (
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ClusterOf returns the cluster of a resource. Both may be nil.
func ClusterOf(r *eds.Resource) *clusterv3.Cluster {
	if r == nil || r.Cluster == nil {
		return nil
	}
	return r.Cluster.Message
}

// ClusterID identifies a cluster of one side, also in copies of its resource.
type ClusterID struct {
	bootstrap  *eds.Bootstrap
	file, name string
	line       int
}

// ClusterIDOf returns the ID of the cluster of a resource, which must have one.
func ClusterIDOf(r *eds.Resource) ClusterID {
	return ClusterID{bootstrap: r.Bootstrap, file: r.Cluster.File, name: r.Cluster.Message.GetName(), line: r.Cluster.Node.Span().Start.Line}
}

// LacksEDS reports whether a resource has a cluster of another type than EDS.
func LacksEDS(r *eds.Resource) bool {
	return r.Cluster != nil && policy.ClusterType(r.Cluster.Message) != policy.TypeEDS
}

// IsPairedByName reports whether only a name links an assignment to its cluster.
func IsPairedByName(r *eds.Resource) bool { return r.NamedBy != nil && !r.Followed }

// HasUnnamedCluster reports whether the cluster of an assignment was found by name, outside the compared paths.
func (s *Index) HasUnnamedCluster(r *eds.Resource) bool {
	return IsPairedByName(r) && s.Unnamed[r.Cluster.File]
}

// HasDumpedClusters reports whether any cluster comes from a config dump.
func (s *Index) HasDumpedClusters() bool {
	return slices.ContainsFunc(s.Clusters, func(r *eds.Resource) bool { return r.Shape == eds.ShapeConfigDump })
}
