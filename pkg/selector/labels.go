package selector

import (
	"iter"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/text/redact"
)

const labelNamespace = "envoy.lb"

// Label is what the term metadata.envoy.lb.KEY=VALUE finds in the metadata of an endpoint.
type Label struct {
	Key, Value string
	// IsCompound is set for a list, a mapping and the entries of a mapping. Value is then empty.
	IsCompound bool
}

// Labels yields the labels of an endpoint, in no particular order.
func Labels(m *corev3.Metadata) iter.Seq[Label] {
	return func(yield func(Label) bool) {
		for namespace, fields := range m.GetFilterMetadata() {
			goesOn := true
			switch {
			case namespace == labelNamespace:
				goesOn = yieldLabels(fields, yield)
			case namespace == "envoy", strings.HasPrefix(namespace, labelNamespace+"."): // see metadataIs
				goesOn = yieldNested(namespace, fields, yield)
			}
			if !goesOn {
				return
			}
		}
	}
}

func yieldLabels(s *structpb.Struct, yield func(Label) bool) bool {
	for key, v := range s.GetFields() {
		label := Label{Key: key, IsCompound: true}
		if isScalar(v) {
			label = Label{Key: key, Value: scalar(v)}
		}
		if !yield(label) {
			return false
		}
		if inner := v.GetStructValue(); inner != nil && !yieldNested(labelNamespace+"."+key, inner, yield) {
			return false
		}
	}
	return true
}

// yieldNested yields the entries below a path that a selector cannot tell from labels.
func yieldNested(prefix string, s *structpb.Struct, yield func(Label) bool) bool {
	for name, v := range s.GetFields() {
		path := prefix + "." + name
		key, isLabel := strings.CutPrefix(path, labelNamespace+".")
		if isLabel && !yield(Label{Key: key, IsCompound: true}) {
			return false
		}
		if !yieldNested(path, v.GetStructValue(), yield) {
			return false
		}
	}
	return true
}

// LabelKey returns the key of a label as a selector has it: alone, unless it would then mean something else.
func LabelKey(key string) string {
	if fullKey(key) == labelPrefix+key {
		return quoted(key)
	}
	return quoted(labelPrefix + key)
}

// Selector returns the text that selects the endpoints with a label. ok is false if the syntax cannot express it, as with a
// quotation mark in the value.
func (l Label) Selector() (text string, ok bool) {
	text = LabelKey(l.Key) + "=" + quoted(l.Value)
	s, err := Parse(text)
	if err != nil || len(s.terms) != 1 {
		return "", false
	}
	return text, s.terms[0].key == labelPrefix+l.Key && s.terms[0].value == l.Value
}

// IsSecret reports whether any report hides the label. m is metadata that has it.
func (l Label) IsSecret(m *corev3.Metadata) bool {
	if redact.IsSecretHeader(l.Key) {
		return true
	}

	scope := scopeOfEntry(redact.Scope{}, m.GetFilterMetadata()[labelNamespace], l.Key)
	pair := l.Key + "=" + l.Value
	return textIn(scope, l.Value) != l.Value || redact.Prose(pair) != pair
}
