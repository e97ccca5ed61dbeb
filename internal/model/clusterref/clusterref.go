// Package clusterref finds the settings that refer to a cluster by name.
package clusterref

import (
	"maps"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	metricsv3 "github.com/envoyproxy/go-control-plane/envoy/config/metrics/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tracev3 "github.com/envoyproxy/go-control-plane/envoy/config/trace/v3"
	healthv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/health_check/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	priorityv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/router/cluster_specifiers/priority_group/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Use is what Envoy needs a cluster for.
type Use int

// The uses of a cluster.
const (
	Other       Use = iota // such as a trace collector or the upstream of a Redis proxy
	Route                  // the destination or mirror of an HTTP route or TCP proxy
	GRPCService            // through envoy_grpc
	HTTPService
	LocalCluster
	Health // the health_check filter reports it
)

// Reference is one field that names a cluster.
type Reference struct {
	Cluster string
	Path    diag.Path
	Use     Use
}

// Within returns the references in a message, at any depth.
func Within(m proto.Message) []Reference {
	var found []Reference
	envoyapi.Walk(m, nil, func(v envoyapi.Visit) bool {
		found = append(found, At(v)...)
		return true
	})
	return found
}

// At returns the references of one message of a walk. The gRPC services of an ApiConfigSource count for the source,
// because its api_type decides what Envoy requires of them.
func At(v envoyapi.Visit) []Reference {
	switch m := v.Message.(type) {
	case *corev3.ApiConfigSource:
		return ofSource(m, v.Path)
	case *healthv3.HealthCheck:
		var found []Reference
		for _, cluster := range slices.Sorted(maps.Keys(m.GetClusterMinHealthyPercentages())) {
			found = append(found, Reference{cluster, v.Path.Field("cluster_min_healthy_percentages").Key(cluster), Health})
		}
		return found
	case *corev3.GrpcService:
		if v.Field != nil && v.Field.Name() == "grpc_services" {
			return nil
		}
	}
	cluster, field, use := clusterField(v.Message)
	if cluster == "" {
		return nil
	}
	return []Reference{{cluster, v.Path.Field(field), use}}
}

const grpcClusterField = "envoy_grpc.cluster_name"

func ofSource(source *corev3.ApiConfigSource, at diag.Path) []Reference {
	var found []Reference
	for i, cluster := range source.GetClusterNames() {
		found = append(found, Reference{cluster, at.Field("cluster_names").Index(i), HTTPService})
	}
	for i, service := range source.GetGrpcServices() {
		if cluster := service.GetEnvoyGrpc().GetClusterName(); cluster != "" {
			found = append(found, Reference{cluster, at.Field("grpc_services").Index(i).Field(grpcClusterField), GRPCService})
		}
	}
	return found
}

// clusterField returns the cluster that a message names, or "".
func clusterField(message proto.Message) (cluster, field string, use Use) {
	if zipkin, ok := message.(*tracev3.ZipkinConfig); ok && zipkin.GetCollectorService() != nil {
		return "", "", Other // the service replaces collector_cluster
	}

	switch m := message.(type) {
	case *corev3.Node: // its cluster is a label
	case *corev3.GrpcService:
		return m.GetEnvoyGrpc().GetClusterName(), grpcClusterField, GRPCService
	case *corev3.HttpUri:
		return m.GetCluster(), "cluster", HTTPService
	case *routev3.RouteAction:
		return m.GetCluster(), "cluster", Route
	case *routev3.RouteAction_RequestMirrorPolicy:
		return m.GetCluster(), "cluster", Route
	case *tcpv3.TcpProxy:
		return m.GetCluster(), "cluster", Route
	case *bootstrapv3.ClusterManager:
		return m.GetLocalClusterName(), "local_cluster_name", LocalCluster
	case *metricsv3.StatsdSink:
		return m.GetTcpClusterName(), "tcp_cluster_name", Other
	case *priorityv3.ClusterWeight:
		return m.GetClusterName(), "cluster_name", Other
	case interface{ GetCollectorCluster() string }:
		return m.GetCollectorCluster(), "collector_cluster", Other
	case interface{ GetDefaultCluster() string }:
		return m.GetDefaultCluster(), "default_cluster", Other
	case interface{ GetOverrideUpstreamCluster() string }:
		return m.GetOverrideUpstreamCluster(), "override_upstream_cluster", Other
	case interface{ GetCluster() string }:
		return m.GetCluster(), "cluster", Other
	}
	return "", "", Other
}
