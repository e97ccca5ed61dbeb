package edscheck_test

import (
	"errors"
	"fmt"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/edscheck"
)

func zone(name string, weight uint32, host string, port uint32) *endpointv3.LocalityLbEndpoints {
	address := &corev3.SocketAddress{Address: host, PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: port}}
	return &endpointv3.LocalityLbEndpoints{
		Locality:            &corev3.Locality{Zone: name},
		LoadBalancingWeight: wrapperspb.UInt32(weight),
		LbEndpoints: []*endpointv3.LbEndpoint{{HostIdentifier: &endpointv3.LbEndpoint_Endpoint{
			Endpoint: &endpointv3.Endpoint{Address: &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: address}}},
		}}},
	}
}

func orders(zones ...*endpointv3.LocalityLbEndpoints) *endpointv3.ClusterLoadAssignment {
	return &endpointv3.ClusterLoadAssignment{ClusterName: "orders", Endpoints: zones}
}

func ordersCluster(name string, localityWeighted bool) *clusterv3.Cluster {
	c := &clusterv3.Cluster{
		Name:                 name,
		ClusterDiscoveryType: &clusterv3.Cluster_Type{Type: clusterv3.Cluster_EDS},
		EdsClusterConfig: &clusterv3.Cluster_EdsClusterConfig{
			ServiceName: "orders",
			EdsConfig:   &corev3.ConfigSource{ConfigSourceSpecifier: &corev3.ConfigSource_Ads{Ads: &corev3.AggregatedConfigSource{}}},
		},
	}
	if localityWeighted {
		c.CommonLbConfig = &clusterv3.Cluster_CommonLbConfig{
			LocalityConfigSpecifier: &clusterv3.Cluster_CommonLbConfig_LocalityWeightedLbConfig_{
				LocalityWeightedLbConfig: &clusterv3.Cluster_CommonLbConfig_LocalityWeightedLbConfig{},
			},
		}
	}
	return c
}

func ExampleValidate() {
	report := edscheck.Validate(orders(zone("a", 1, "orders.example.com", 80)), edscheck.Options{})
	if rejected, ok := errors.AsType[*edscheck.RejectedError](report.Err()); ok {
		fmt.Println(rejected.Name, rejected.Verdict.Kind, rejected.Verdict.Rule)
	}
	// Output: orders reject endpoint-not-ip
}

func ExampleSimulate() {
	cla := orders(zone("a", 9, "192.0.2.1", 80), zone("b", 1, "192.0.2.2", 80))
	result, err := edscheck.Simulate(cla, edscheck.Options{Cluster: ordersCluster("orders", true)})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, e := range result.Endpoints {
		fmt.Printf("%s %.2f\n", e.Address, e.Share)
	}
	// Output:
	// 192.0.2.1:80 0.90
	// 192.0.2.2:80 0.10
}

func ExampleValidateSnapshot() {
	snapshot, err := cache.NewSnapshot("1", map[resource.Type][]types.Resource{resource.ClusterType: {ordersCluster("plain", false)}})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(edscheck.ValidateSnapshot(snapshot, edscheck.Options{}))
	// Output:
	// 1 error and 0 warnings for envoy
	// error: "orders": no assignment named "orders" is served [resource-not-received]
	//   hint: serve the assignment under exactly that name, or correct what refers to it
}

func ExampleSimulateSnapshot() {
	snapshot, err := cache.NewSnapshot("1", map[resource.Type][]types.Resource{
		resource.ClusterType:  {ordersCluster("plain", false), ordersCluster("weighted", true)},
		resource.EndpointType: {orders(zone("a", 9, "192.0.2.1", 80), zone("b", 1, "192.0.2.2", 80))},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	results, err := edscheck.SimulateSnapshot(snapshot, edscheck.Options{})
	if err != nil {
		fmt.Println(err)
	}
	for _, r := range results {
		fmt.Printf("%s: zone a gets %.2f\n", r.Cluster.Name, r.Endpoints[0].Share)
	}
	// Output:
	// plain: zone a gets 0.50
	// weighted: zone a gets 0.90
}
