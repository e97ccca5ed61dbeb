package redact

import (
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
)

// WithoutSecretMetadata returns a copy of a node that lacks the metadata which Message or Prose would hide, and the path of each
// key that it lacks. The other keys of a nested mapping stay, because a server may choose its answer by them.
func WithoutSecretMetadata(node *corev3.Node) (_ *corev3.Node, removed [][]string) {
	node = proto.CloneOf(node)
	return node, removeHidden(node.GetMetadata(), Message(node).GetMetadata(), nil)
}

// removeHidden deletes the fields that differ in a redacted copy, or that quote a secret.
func removeHidden(plain, redacted *structpb.Struct, parent []string) (removed [][]string) {
	for _, key := range slices.Sorted(maps.Keys(plain.GetFields())) {
		value, shown := plain.Fields[key], redacted.GetFields()[key]
		path := append(slices.Clip(parent), key)
		switch {
		case proto.Equal(value, shown) && !quotesSecret(value):
		case value.GetStructValue() != nil && !IsSecretHeader(key) && !holdsSecrets(fold(key)):
			removed = append(removed, removeHidden(value.GetStructValue(), shown.GetStructValue(), path)...)
		default:
			delete(plain.Fields, key)
			removed = append(removed, path)
		}
	}
	return removed
}

// quotesSecret reports whether a value has a text with a secret field, as the JSON in an annotation may.
func quotesSecret(value *structpb.Value) bool {
	if text := value.GetStringValue(); text != "" {
		return Prose(text) != text
	}

	children := slices.Collect(maps.Values(value.GetStructValue().GetFields()))
	children = append(children, value.GetListValue().GetValues()...)
	return slices.ContainsFunc(children, quotesSecret)
}
