package envoyapi

import (
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
)

func TestInlineNamedEndpoints(t *testing.T) {
	t.Parallel()
	parse := func(text string) *endpointv3.ClusterLoadAssignment {
		cla := &endpointv3.ClusterLoadAssignment{}
		if err := prototext.Unmarshal([]byte(text), cla); err != nil {
			t.Fatal(err)
		}
		return cla
	}
	const unused = `named_endpoints {key: "spare" value {hostname: "s"}}`
	const text = unused + `named_endpoints {key: "a" value {hostname: "a"}} endpoints {
		lb_endpoints {endpoint_name: "a" health_status: DRAINING} lb_endpoints {endpoint_name: "a"} lb_endpoints {endpoint_name: "b"}}`
	want := parse(unused + `endpoints {
		lb_endpoints {endpoint {hostname: "a"} health_status: DRAINING} lb_endpoints {endpoint {hostname: "a"}} lb_endpoints {endpoint_name: "b"}}`)
	given := parse(text)
	if got := InlineNamedEndpoints(given); !proto.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if !proto.Equal(given, parse(text)) {
		t.Error("the argument was changed")
	}
	if InlineNamedEndpoints(want) != want {
		t.Error("an assignment with nothing to replace was copied")
	}
}
