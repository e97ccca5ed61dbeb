package rewrite

import (
	"cmp"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"
)

// The namespaces of an endpoint's metadata that Envoy acts on.
const (
	subsetNamespace    = "envoy.lb"
	transportNamespace = "envoy.transport_socket_match"
)

// label is a key of an endpoint's metadata.
type label struct{ namespace, key string }

func (l label) column() string { return "metadata." + l.namespace + "." + l.key }

func (l label) valueIn(e *endpointv3.LbEndpoint) *structpb.Value {
	return e.GetMetadata().GetFilterMetadata()[l.namespace].GetFields()[l.key]
}

// textIn returns the value as a list would give it, which is "" if the endpoint has none.
func (l label) textIn(e *endpointv3.LbEndpoint) string {
	if value := l.valueIn(e); value != nil {
		return fmt.Sprint(value.AsInterface())
	}
	return ""
}

// labelsOf returns the labels of an endpoint in order.
func labelsOf(e *endpointv3.LbEndpoint) (labels []label) {
	for namespace, values := range e.GetMetadata().GetFilterMetadata() {
		for key := range values.GetFields() {
			labels = append(labels, label{namespace, key})
		}
	}
	slices.SortFunc(labels, func(a, b label) int { return cmp.Compare(a.column(), b.column()) })
	return labels
}

// subsetLabels returns a text that is equal for endpoints with the same labels for load balancing.
func subsetLabels(e *endpointv3.LbEndpoint) string {
	return fmt.Sprint(e.GetMetadata().GetFilterMetadata()[subsetNamespace].AsMap())
}
