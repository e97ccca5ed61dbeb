package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	tracingv3 "github.com/envoyproxy/go-control-plane/envoy/type/tracing/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
)

// resourceVersion replaces istiod's versions, which are timestamps.
const resourceVersion = "1"

// subscriber asks for resources as a sidecar does.
type subscriber struct {
	stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesClient
	node   *corev3.Node
}

// fetchConfig returns a node's outbound resources. The stream stays open until the context ends.
func fetchConfig(ctx context.Context, conn *grpc.ClientConn, node *corev3.Node, unknownEndpoints []string) (*resources, error) {
	stream, err := discoveryv3.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	if err != nil {
		return nil, err
	}
	s := &subscriber{stream, node}
	clusters, assignmentNames, err := s.clusters()
	if err != nil {
		return nil, err
	}
	assignments, err := s.assignments(assignmentNames, unknownEndpoints)
	if err != nil {
		return nil, err
	}
	listeners, routeNames, err := s.listeners()
	if err != nil {
		return nil, err
	}
	routes, err := s.routes(routeNames)
	if err != nil {
		return nil, err
	}
	return &resources{node, clusters, assignments, listeners, routes}, nil
}

// resources are what istiod sent to a node.
type resources struct {
	node        *corev3.Node
	clusters    *adminv3.ClustersConfigDump
	assignments *adminv3.EndpointsConfigDump
	listeners   *adminv3.ListenersConfigDump
	routes      *adminv3.RoutesConfigDump
}

// digest is equal for two nodes in one locality whose resources differ at most in the short names of services.
func (r *resources) digest() (string, error) {
	messages := []proto.Message{r.node.GetLocality(), r.clusters, r.assignments, r.listeners}
	for _, entry := range r.routes.GetDynamicRouteConfigs() {
		config := &routev3.RouteConfiguration{}
		if err := entry.GetRouteConfig().UnmarshalTo(config); err != nil {
			return "", err
		}
		for _, host := range config.GetVirtualHosts() {
			short, _, _ := strings.Cut(host.GetName(), ".")
			host.Domains = slices.DeleteFunc(host.Domains, func(domain string) bool { return strings.TrimPrefix(domain, "*.") == short })
			slices.Sort(host.Domains)
		}
		messages = append(messages, config)
	}
	var sums []byte
	for _, m := range messages {
		data, err := stable().Marshal(m)
		if err != nil {
			return "", err
		}
		sum := sha256.Sum256(data)
		sums = append(sums, sum[:]...)
	}
	return string(sums), nil
}

// dump returns the resources in the format of Envoy's /config_dump.
func (r *resources) dump() ([]byte, error) {
	dump := &adminv3.ConfigDump{}
	for _, section := range []proto.Message{bootstrap(r.node), r.clusters, r.assignments, r.listeners, r.routes} {
		packed, err := anypb.New(section)
		if err != nil {
			return nil, err
		}
		dump.Configs = append(dump.Configs, packed)
	}
	return protojson.MarshalOptions{UseProtoNames: true}.Marshal(dump)
}

func bootstrap(node *corev3.Node) *adminv3.BootstrapConfigDump {
	ads := &corev3.ConfigSource{ConfigSourceSpecifier: &corev3.ConfigSource_Ads{Ads: &corev3.AggregatedConfigSource{}}}
	return &adminv3.BootstrapConfigDump{Bootstrap: &bootstrapv3.Bootstrap{
		Node: node,
		DynamicResources: &bootstrapv3.Bootstrap_DynamicResources{
			CdsConfig: ads, LdsConfig: ads, AdsConfig: &corev3.ApiConfigSource{ApiType: corev3.ApiConfigSource_GRPC},
		},
	}}
}

// ask returns the resources of one type: those with the names, or all.
func (s *subscriber) ask(message string, names []string) ([]*anypb.Any, error) {
	typeURL := "type.googleapis.com/envoy.config." + message
	if err := s.stream.Send(&discoveryv3.DiscoveryRequest{Node: s.node, TypeUrl: typeURL, ResourceNames: names}); err != nil {
		return nil, fmt.Errorf("asking for %s: %w", message, err)
	}
	for {
		response, err := s.stream.Recv()
		if err != nil {
			return nil, fmt.Errorf("waiting for %s: %w", message, err)
		}
		if response.GetTypeUrl() == typeURL {
			return response.GetResources(), nil
		}
	}
}

// askByName does not ask if there are no names, because istiod would not answer.
func (s *subscriber) askByName(message string, names []string) ([]*anypb.Any, error) {
	slices.Sort(names)
	names = slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
	if len(names) == 0 {
		return nil, nil
	}
	resources, err := s.ask(message, names)
	// istiod answers in the order of a map. Each message starts with its name, so this order is stable.
	slices.SortFunc(resources, func(a, b *anypb.Any) int { return slices.Compare(a.GetValue(), b.GetValue()) })
	return resources, err
}

func (s *subscriber) clusters() (dump *adminv3.ClustersConfigDump, assignments []string, err error) {
	resources, err := s.ask("cluster.v3.Cluster", nil)
	dump = &adminv3.ClustersConfigDump{}
	for _, resource := range resources {
		var c clusterv3.Cluster
		if err := resource.UnmarshalTo(&c); err != nil {
			return nil, nil, err
		}
		if isInbound(c.GetName()) {
			continue
		}
		assignments = append(assignments, c.GetEdsClusterConfig().GetServiceName())
		dump.DynamicActiveClusters = append(dump.DynamicActiveClusters, &adminv3.ClustersConfigDump_DynamicCluster{VersionInfo: resourceVersion, Cluster: resource})
	}
	return dump, assignments, err
}

// assignments leaves out the empty ones of the hosts whose endpoints are unknown.
func (s *subscriber) assignments(names, unknownEndpoints []string) (*adminv3.EndpointsConfigDump, error) {
	resources, err := s.askByName("endpoint.v3.ClusterLoadAssignment", names)
	dump := &adminv3.EndpointsConfigDump{}
	for _, resource := range resources {
		var a endpointv3.ClusterLoadAssignment
		if err := resource.UnmarshalTo(&a); err != nil {
			return nil, err
		}
		name := a.GetClusterName()
		if len(a.GetEndpoints()) == 0 && slices.Contains(unknownEndpoints, name[strings.LastIndexByte(name, '|')+1:]) {
			continue
		}
		// The status says that the assignment is as it was received, whereas Envoy dumps one that it rebuilds from its hosts.
		dump.DynamicEndpointConfigs = append(dump.DynamicEndpointConfigs, &adminv3.EndpointsConfigDump_DynamicEndpointConfig{
			VersionInfo: resourceVersion, EndpointConfig: resource, ClientStatus: adminv3.ClientResourceStatus_ACKED,
		})
	}
	return dump, err
}

func (s *subscriber) listeners() (dump *adminv3.ListenersConfigDump, routes []string, err error) {
	resources, err := s.ask("listener.v3.Listener", nil)
	dump = &adminv3.ListenersConfigDump{}
	for _, resource := range resources {
		var l listenerv3.Listener
		if err := resource.UnmarshalTo(&l); err != nil {
			return nil, nil, err
		}
		if l.GetTrafficDirection() == corev3.TrafficDirection_INBOUND {
			continue
		}

		for _, chain := range append(l.GetFilterChains(), l.GetDefaultFilterChain()) {
			for _, filter := range chain.GetFilters() {
				var manager hcmv3.HttpConnectionManager
				if filter.GetTypedConfig().UnmarshalTo(&manager) != nil {
					continue
				}
				routes = append(routes, manager.GetRds().GetRouteConfigName())
				removeIdentity(&manager)
				if err := anypb.MarshalFrom(filter.GetTypedConfig(), &manager, stable()); err != nil {
					return nil, nil, err
				}
			}
		}

		if err := anypb.MarshalFrom(resource, &l, stable()); err != nil {
			return nil, nil, err
		}
		dump.DynamicListeners = append(dump.DynamicListeners, &adminv3.ListenersConfigDump_DynamicListener{
			Name: l.GetName(), ActiveState: &adminv3.ListenersConfigDump_DynamicListenerState{VersionInfo: resourceVersion, Listener: resource},
		})
	}

	slices.SortFunc(dump.DynamicListeners, func(a, b *adminv3.ListenersConfigDump_DynamicListener) int {
		return strings.Compare(a.GetName(), b.GetName())
	})
	return dump, routes, err
}

// removeIdentity removes the tracing tags with the proxy's own namespace and labels, which would make every listener unique.
func removeIdentity(manager *hcmv3.HttpConnectionManager) {
	if tracing := manager.GetTracing(); tracing != nil {
		tracing.CustomTags = slices.DeleteFunc(tracing.CustomTags, func(tag *tracingv3.CustomTag) bool {
			return strings.HasPrefix(tag.GetTag(), "istio.")
		})
	}
}

// stable returns the options that encode equal messages alike.
func stable() proto.MarshalOptions { return proto.MarshalOptions{Deterministic: true} }

func (s *subscriber) routes(names []string) (*adminv3.RoutesConfigDump, error) {
	resources, err := s.askByName("route.v3.RouteConfiguration", names)
	dump := &adminv3.RoutesConfigDump{}
	for _, resource := range resources {
		dump.DynamicRouteConfigs = append(dump.DynamicRouteConfigs, &adminv3.RoutesConfigDump_DynamicRouteConfig{VersionInfo: resourceVersion, RouteConfig: resource})
	}
	return dump, err
}

func isInbound(cluster string) bool {
	return strings.HasPrefix(cluster, "inbound|") || strings.HasPrefix(cluster, "InboundPassthroughCluster")
}
