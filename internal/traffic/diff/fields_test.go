package diff_test

import (
	"fmt"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/prototext"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestLessCommonFieldsAreCompared(t *testing.T) {
	assignment := func(locality, endpoint, socket string) *endpointv3.ClusterLoadAssignment {
		text := fmt.Sprintf(`cluster_name: "c" endpoints { %s lb_endpoints { endpoint { %s
			address { socket_address { address: "192.0.2.1" %s } } } } }`, locality, endpoint, socket)
		cla := &endpointv3.ClusterLoadAssignment{}
		if err := prototext.Unmarshal([]byte(text), cla); err != nil {
			t.Fatal(err)
		}
		return cla
	}
	for _, c := range []struct{ field, locality, endpoint, socket, want string }{
		{field: "observability_name", endpoint: `observability_name: "web"`, want: "web"},
		{field: "resolver_name", socket: `resolver_name: "envoy.ip"`, want: "envoy.ip"},
		{field: "network_namespace_filepath", socket: `network_namespace_filepath: "/run/netns/a"`, want: "/run/netns/a"},
		{field: "ipv4_compat", socket: `ipv4_compat: true`, want: "true"},
		{field: "leds_cluster_locality_config", locality: `leds_cluster_locality_config { leds_collection_name: "a" }`, want: `{"leds_collection_name":"a"}`},
	} {
		pair := diff.Pair{Old: resource(assignment("", "", "")), New: resource(assignment(c.locality, c.endpoint, c.socket))}
		if got := diff.Compare(pair).Changes; len(got) != 1 || got[0].Field != c.field || got[0].New != c.want {
			t.Errorf("changes = %+v, want %s set to %s", got, c.field, c.want)
		}
		pair.Old.CoarseHealth, pair.Old.Shape = true, eds.ShapeConfigDump
		if got := diff.Compare(pair).Changes; len(got) != 0 {
			t.Errorf("%s: changes against a config dump = %+v, want none", c.field, got)
		}
	}
	// A named port is part of the address, like a number.
	pair := diff.Pair{Old: resource(assignment("", "", `named_port: "http"`)), New: resource(assignment("", "", `named_port: "grpc"`))}
	got := diff.Compare(pair).Changes
	if len(got) != 2 || got[0].Kind == got[1].Kind || got[0].Address == got[1].Address {
		t.Errorf("changes = %+v, want one endpoint removed and one added", got)
	}
}
