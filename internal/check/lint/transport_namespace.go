package lint

import (
	"fmt"
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/diag"
)

const transportNamespaceRule = "transport-match-namespace"

// transportMatchNamespaces reports the labels that leave a host with the default socket because of their namespace.
func transportMatchNamespaces(c *Context, report func(diag.Problem)) {
	entries := socketMatchesOf(c)
	if len(entries) == 0 {
		return
	}

	for i, group := range c.Resource.Assignment.GetEndpoints() {
		groupMatters := false
		for j, e := range group.GetLbEndpoints() {
			chosen, _ := firstSocketMatch(entries, []*corev3.Metadata{e.GetMetadata(), group.GetMetadata()}, sameValue)
			if len(chosen.GetMatch().GetFields()) > 0 { // an entry without labels is a default too
				continue
			}

			groupMatters = groupMatters || chosen == nil
			if label, meant := misplacedLabel(entries, e.GetMetadata()); meant != nil {
				report(misplacedLabelProblem(endpointPath(i, j), label, meant))
			}
		}

		if label, meant := misplacedLabel(entries, group.GetMetadata()); meant != nil && groupMatters {
			report(misplacedLabelProblem(groupPath(i), label, meant))
		}
	}
}

// misplacedLabel returns a label of another namespace and the entry that it would select, which is nil if there is none. A key
// that the right namespace has too keeps its value there.
func misplacedLabel(entries []*socketMatch, metadata *corev3.Metadata) (hostfield.Label, *socketMatch) {
	namespaces, own := metadata.GetFilterMetadata(), socketLabels(metadata)
	for _, namespace := range slices.Sorted(maps.Keys(namespaces)) {
		labels := map[string]*structpb.Value{}
		maps.Copy(labels, namespaces[namespace].GetFields())
		maps.Copy(labels, own)
		corrected := &corev3.Metadata{FilterMetadata: map[string]*structpb.Struct{hostfield.TransportNamespace: {Fields: labels}}}

		meant, _ := firstSocketMatch(entries, []*corev3.Metadata{corrected}, sameUntyped)
		for _, key := range slices.Sorted(maps.Keys(meant.GetMatch().GetFields())) {
			if own[key] == nil {
				return hostfield.Label{Namespace: namespace, Key: key}, meant
			}
		}
	}
	return hostfield.Label{}, nil
}

func misplacedLabelProblem(owner diag.Path, label hostfield.Label, meant *socketMatch) diag.Problem {
	return diag.Problem{
		Rule: transportNamespaceRule, Path: owner.Field("metadata.filter_metadata").Key(label.Namespace).Key(label.Key),
		Message: fmt.Sprintf("%s is under %q, but must be under %q to match the entry %q of transport_socket_matches",
			label.Key, label.Namespace, hostfield.TransportNamespace, meant.GetName()),
	}
}
