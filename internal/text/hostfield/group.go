package hostfield

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
)

// NewGroup returns an empty group with the socket labels that its models share, so that its hosts connect as theirs do. Models
// without hosts count only if there are no others.
func NewGroup(locality *corev3.Locality, priority uint32, models ...*endpointv3.LocalityLbEndpoints) *endpointv3.LocalityLbEndpoints {
	group := &endpointv3.LocalityLbEndpoints{Priority: priority}
	if proto.Size(locality) > 0 {
		group.Locality = locality
	}

	isEmpty := func(g *endpointv3.LocalityLbEndpoints) bool { return len(g.GetLbEndpoints()) == 0 }
	if inUse := slices.DeleteFunc(slices.Clone(models), isEmpty); len(inUse) > 0 {
		models = inUse
	}
	if len(models) == 0 {
		return group
	}

	for key, value := range SocketLabels(models[0]) {
		label := Label{TransportNamespace, key}
		differs := func(g *endpointv3.LocalityLbEndpoints) bool { return !proto.Equal(label.In(g), value) }
		if !slices.ContainsFunc(models, differs) {
			label.Set(group, value)
		}
	}
	return group
}

// SocketLabels returns the labels by which a host or a group selects an entry of transport_socket_matches.
func SocketLabels(m Message) map[string]*structpb.Value {
	return m.GetMetadata().GetFilterMetadata()[TransportNamespace].GetFields()
}
