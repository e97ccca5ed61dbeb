package rewrite

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
)

// The namespaces of an endpoint's metadata that Envoy acts on.
const (
	subsetNamespace    = "envoy.lb"
	transportNamespace = "envoy.transport_socket_match"
)

// label is a key of an endpoint's metadata.
type label struct{ namespace, key string }

func (l label) column() string { return "metadata." + l.namespace + "." + l.key }

func (l label) affectsRequests() bool {
	return l.namespace == subsetNamespace || l.namespace == transportNamespace
}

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

// typedLike reads the text of a list as a boolean or number if the model is one, because subsets match on the type too.
func typedLike(model *structpb.Value, text string) *structpb.Value {
	value := &structpb.Value{}
	if value.UnmarshalJSON([]byte(text)) == nil && reflect.TypeOf(value.GetKind()) == reflect.TypeOf(model.GetKind()) {
		return value
	}
	return structpb.NewStringValue(text)
}

// withLabelColumns reads the columns that are named like the hosts' envoy.lb keys as those labels.
func withLabelColumns(list *hostlist.List, cla *endpointv3.ClusterLoadAssignment) (_ *hostlist.List, err error) {
	keys := map[string]*structpb.Value{}
	machines := map[string][]*endpointv3.LbEndpoint{}
	for _, g := range cla.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			maps.Copy(keys, e.GetMetadata().GetFilterMetadata()[subsetNamespace].GetFields())
			machines[machineOf(e)] = append(machines[machineOf(e)], e)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		list, err = list.WithLabel(key, func(h *hostlist.Host, cell string) bool {
			agrees := func(e *endpointv3.LbEndpoint) bool { return label{subsetNamespace, key}.textIn(e) == cell }
			return slices.ContainsFunc(machines[machineOf(h.Endpoint)], agrees)
		})
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}
