package decode

import (
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
)

func TestUnmarshalShared(t *testing.T) {
	const address = `address {socket_address {address: "192.0.2.1" port_value: 80}}`
	const text = `cluster_name: "web" policy {overprovisioning_factor {value: 100}} endpoints {priority: 1
		lb_endpoints {endpoint {` + address + `} metadata {filter_metadata {key: "a" value {}}} load_balancing_weight {value: 2}}
		lb_endpoints {endpoint {` + address + `} metadata {filter_metadata {key: "b" value {}}}}
		lb_endpoints {endpoint {` + address + ` health_check_config {port_value: 81}} metadata {filter_metadata {key: "a" value {}}}}
		lb_endpoints {endpoint {` + address + `} health_status: DRAINING}}`
	want := &endpointv3.ClusterLoadAssignment{}
	if err := prototext.Unmarshal([]byte(text), want); err != nil {
		t.Fatal(err)
	}
	wire, err := proto.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	got := &endpointv3.ClusterLoadAssignment{}
	if err := unmarshalWith(wire, got, sharedMetadata{}.unmarshalEndpoint); err != nil || !proto.Equal(got, want) {
		t.Fatalf("got %v, %v; want %v", got, err, want)
	}
	if e := got.GetEndpoints()[0].GetLbEndpoints(); e[0].GetMetadata() != e[2].GetMetadata() {
		t.Error("equal metadata is not shared")
	}
}
