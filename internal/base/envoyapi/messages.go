package envoyapi

import (
	"cmp"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
)

// ShallowCopy returns a message that shares the values of its fields with m.
func ShallowCopy[M proto.Message](m M) M {
	in := m.ProtoReflect()
	out := in.New()
	for field, value := range in.Range {
		out.Set(field, value)
	}
	out.SetUnknown(in.GetUnknown())
	return out.Interface().(M)
}

// SourceFile returns the path of the file that a config source reads, or "".
func SourceFile(source *corev3.ConfigSource) string {
	return cmp.Or(source.GetPathConfigSource().GetPath(), source.GetPath()) //nolint:staticcheck // deprecated, but in use
}

// EDSName returns the name under which a cluster asks for its assignment.
func EDSName(c *clusterv3.Cluster) string {
	return cmp.Or(c.GetEdsClusterConfig().GetServiceName(), c.GetName())
}

// UsesADS reports whether a cluster, which may be nil, asks for its assignment over ADS.
func UsesADS(c *clusterv3.Cluster) bool {
	return c.GetEdsClusterConfig().GetEdsConfig().GetAds() != nil
}
