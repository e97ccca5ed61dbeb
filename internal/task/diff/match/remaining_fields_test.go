package match

import (
	"slices"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// A field that a newer API adds to a host would otherwise change without a word from the gate.
func TestEveryFieldOfAPlainHostIsCompared(t *testing.T) {
	identity := []string{"LbEndpoint.endpoint", "Endpoint.address", "Address.socket_address", "SocketAddress.address", "SocketAddress.port_value"}
	notPlain := []string{"LbEndpoint.endpoint_name", "Address.pipe", "Address.envoy_internal_address"}
	known := slices.Concat(identity, notPlain, comparedByDiff())

	for _, m := range []proto.Message{&endpointv3.LbEndpoint{}, &endpointv3.Endpoint{}, &corev3.Address{}, &corev3.SocketAddress{}} {
		message := m.ProtoReflect().Descriptor()
		for i := range message.Fields().Len() {
			name := string(message.Name() + "." + message.Fields().Get(i).Name())
			if !slices.Contains(known, name) {
				t.Errorf("diff.Compare must report %s, or isPlainHost must rule it out", name)
			}
		}
	}
}

func TestRemainingDifferencesOfHosts(t *testing.T) {
	withAddress := func(address string) *eds.Resource {
		cla := &endpointv3.ClusterLoadAssignment{}
		text := `{"endpoints": [{"lb_endpoints": [{"endpoint": {"address": ` + address + `}}]}]}`
		if err := protojson.Unmarshal([]byte(text), cla); err != nil {
			t.Fatal(err)
		}
		return eds.FromProto(cla, nil)
	}
	const socket = `{"socket_address": {"address": "10.0.0.1", "port_value": 80}}`
	unknown := protowire.AppendVarint(protowire.AppendTag(nil, 99, protowire.VarintType), 1)
	newerHost, newerLocality := withAddress(socket), withAddress(socket)
	newerHost.Assignment.Endpoints[0].LbEndpoints[0].GetEndpoint().ProtoReflect().SetUnknown(unknown)
	newerLocality.Assignment.Endpoints[0].ProtoReflect().SetUnknown(unknown)

	for _, test := range []struct {
		name     string
		was, now *eds.Resource
		want     int
	}{
		{"replaced host", withAddress(socket), withAddress(`{"socket_address": {"address": "10.0.0.2", "port_value": 80}}`), 0},
		{"mode of a pipe", withAddress(`{"pipe": {"path": "/a"}}`), withAddress(`{"pipe": {"path": "/a", "mode": 384}}`), 1},
		{"unknown field added to a host", withAddress(socket), newerHost, 1},
		{"unknown field removed from a host", newerHost, withAddress(socket), 1},
		{"unknown field of a locality", withAddress(socket), newerLocality, 1},
	} {
		found := new(Comparison).remainingDifferences(diff.Pair{Old: test.was, New: test.now})()
		if len(found) != test.want {
			t.Errorf("%s: got %d differences, want %d", test.name, len(found), test.want)
		}
	}
}
