package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/diag"
)

const transportMatchRule = "transport-match-type"

// transportMatchTypes reports the labels that miss an entry of transport_socket_matches only because of their type.
func transportMatchTypes(c *Context, report func(diag.Problem)) {
	entries := socketMatchesOf(c)
	if len(entries) == 0 {
		return
	}

	for i, group := range c.Resource.Assignment.GetEndpoints() {
		isGroupReported := false
		for j, e := range group.GetLbEndpoints() {
			sources := []*corev3.Metadata{e.GetMetadata(), group.GetMetadata()}
			meant, source := firstSocketMatch(entries, sources, sameUntyped)
			chosen, _ := firstSocketMatch(entries, sources, sameValue)
			key, ok := mistypedKey(meant, chosen, sources[source])
			isOfGroup := source == 1
			isRepeated := isOfGroup && isGroupReported
			if !ok || isRepeated {
				continue
			}

			path := groupPath(i)
			if isOfGroup {
				isGroupReported = true
			} else {
				path = path.Field("lb_endpoints").Index(j)
			}
			report(diag.Problem{
				Rule: transportMatchRule, Path: path.Field("metadata.filter_metadata").Key(hostfield.TransportNamespace).Key(key),
				Message: fmt.Sprintf("%s is %s, but must be %s to match the entry %q of transport_socket_matches",
					key, valueKind(socketLabels(sources[source])[key]), valueKind(meant.GetMatch().GetFields()[key]), meant.GetName()),
			})
		}
	}
}

type socketMatch = clusterv3.Cluster_TransportSocketMatch

// socketMatchesOf returns the entries among which the labels of the hosts choose.
func socketMatchesOf(c *Context) []*socketMatch {
	if c.Cluster == nil || !c.EndpointsUsed() || c.Cluster.Message.GetTransportSocketMatcher() != nil { // a matcher ignores the labels of entries
		return nil
	}
	return c.Cluster.Message.GetTransportSocketMatches()
}

func socketLabels(m *corev3.Metadata) map[string]*structpb.Value {
	return m.GetFilterMetadata()[hostfield.TransportNamespace].GetFields()
}

// firstSocketMatch returns the entry that a host gets, or nil, and the index of the metadata that selects it. Envoy tries every
// entry with the endpoint's metadata before it tries any with the locality's.
func firstSocketMatch(entries []*socketMatch, sources []*corev3.Metadata, equal func(a, b *structpb.Value) bool) (*socketMatch, int) {
	matches := func(entry *socketMatch, labels map[string]*structpb.Value) bool {
		for key, want := range entry.GetMatch().GetFields() {
			if labels[key] == nil || !equal(labels[key], want) {
				return false
			}
		}
		return true
	}
	for source, metadata := range sources {
		for _, entry := range entries {
			if matches(entry, socketLabels(metadata)) {
				return entry, source
			}
		}
	}
	return nil, 0
}

func sameValue(a, b *structpb.Value) bool { return proto.Equal(a, b) }

// sameUntyped is sameValue, except that it takes "true" and "True" for true, and "1" for 1.
func sameUntyped(a, b *structpb.Value) bool {
	if sameValue(a, b) {
		return true
	}
	text := func(v *structpb.Value) string { return fmt.Sprint(v.AsInterface()) }
	return valueKind(a) != valueKind(b) && strings.EqualFold(text(a), text(b))
}

// mistypedKey returns a key whose type keeps a host from the entry that was meant. The type is no mistake if the entry that
// the host gets asks for it.
func mistypedKey(meant, chosen *socketMatch, metadata *corev3.Metadata) (string, bool) {
	if meant == chosen {
		return "", false
	}
	wanted := meant.GetMatch().GetFields()
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		value := socketLabels(metadata)[key]
		if !sameValue(value, wanted[key]) && !sameValue(value, chosen.GetMatch().GetFields()[key]) {
			return key, true
		}
	}
	return "", false
}
