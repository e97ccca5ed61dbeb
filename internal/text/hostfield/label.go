package hostfield

import (
	"fmt"
	"maps"
	"reflect"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// The namespaces of metadata that Envoy acts on.
const (
	SubsetNamespace    = "envoy.lb"
	TransportNamespace = "envoy.transport_socket_match"
)

// Label is a key of the filter_metadata of a host or a group.
type Label struct{ Namespace, Key string }

// Field returns the label as a field.
func (l Label) Field() Field { return Field{Name: "metadata." + l.Namespace + "." + l.Key, Label: l} }

// isUsualLabel reports whether a name is an envoy.lb key even where no host has it yet. Other unknown names may be misspelt fields.
func isUsualLabel(name string) bool { return name == "version" || name == "stage" || name == "canary" }

// guessedPrefix matches what users put before an envoy.lb key in place of "metadata.envoy.lb.".
var guessedPrefix = lazy.Regexp(`^((metadata|filter_metadata|meta|envoy|envoy_lb|lb|labels?|tags?)\.)+`)

// IntendedLabel returns the label that a name which is no field probably stands for.
func IntendedLabel(name string) Label {
	if key, ok := strings.CutPrefix(name, TransportNamespace+"."); ok {
		return Label{TransportNamespace, key}
	}
	return Label{SubsetNamespace, guessedPrefix().ReplaceAllString(name, "")}
}

// LabelHint says how to write a name that is no field as a label.
func LabelHint(name string) string { return "for a label, write " + IntendedLabel(name).Field().Name }

// parseLabel splits a path at its last dot. The keys in Envoy's own namespaces can have dots, as those of Kubernetes do.
func parseLabel(path string) (Label, error) {
	dot := strings.LastIndexByte(path, '.')
	for _, namespace := range []string{SubsetNamespace, TransportNamespace} {
		if path == namespace || strings.HasPrefix(path, namespace+".") {
			dot = len(namespace)
		}
	}
	if dot > 0 && dot < len(path)-1 {
		return Label{path[:dot], path[dot+1:]}, nil
	}

	err := fmt.Errorf("metadata %q must have the form NAMESPACE.KEY, such as envoy.lb.version", path)
	if isBareKey := dot < 0 && path != ""; isBareKey {
		err = hint.With(err, LabelHint(path))
	}
	return Label{}, err
}

// In returns the value that a host or a group has, or nil.
func (l Label) In(m Message) *structpb.Value {
	return m.GetMetadata().GetFilterMetadata()[l.Namespace].GetFields()[l.Key]
}

// Set gives a host or a group a value.
func (l Label) Set(m Message, value *structpb.Value) {
	owner := m.ProtoReflect()
	owner.Mutable(owner.Descriptor().Fields().ByName("metadata"))
	delete(m.GetMetadata().GetFilterMetadata()[l.Namespace].GetFields(), l.Key) // or Merge would join two lists
	added := &structpb.Struct{Fields: map[string]*structpb.Value{l.Key: value}}
	if existing := m.GetMetadata().GetFilterMetadata()[l.Namespace]; existing != nil {
		proto.Merge(existing, added)
		return
	}
	proto.Merge(m.GetMetadata(), &corev3.Metadata{FilterMetadata: map[string]*structpb.Struct{l.Namespace: added}})
}

// Remove deletes the label, with its namespace and the metadata if they become empty.
func (l Label) Remove(m Message) {
	if l.In(m) == nil {
		return
	}
	namespaces := m.GetMetadata().GetFilterMetadata()
	delete(namespaces[l.Namespace].GetFields(), l.Key)
	if len(namespaces[l.Namespace].GetFields()) == 0 {
		delete(namespaces, l.Namespace)
	}
	if owner := m.ProtoReflect(); proto.Size(m.GetMetadata()) == 0 {
		owner.Clear(owner.Descriptor().Fields().ByName("metadata"))
	}
}

// Enclosing returns the label of a host or a group that this one's path leads into, such as a map. A selector follows such
// a path, but Set would write another label beside it.
func (l Label) Enclosing(m Message) (Label, bool) {
	for namespace, values := range m.GetMetadata().GetFilterMetadata() {
		for key, value := range values.GetFields() {
			other := Label{namespace, key}
			isCollection := value.GetStructValue() != nil || value.GetListValue() != nil
			if isCollection && strings.HasPrefix(l.Field().Name, other.Field().Name+".") {
				return other, true
			}
		}
	}
	return Label{}, false
}

// typeCounts says how often each label has each type.
type typeCounts map[Label]map[reflect.Type]int

func typeOf(value *structpb.Value) reflect.Type { return reflect.TypeOf(value.GetKind()) }

func countTypes(all []*corev3.Metadata) typeCounts {
	counts := typeCounts{}
	for _, metadata := range all {
		for namespace, values := range metadata.GetFilterMetadata() {
			for key, value := range values.GetFields() {
				l := Label{namespace, key}
				if counts[l] == nil {
					counts[l] = map[reflect.Type]int{}
				}
				counts[l][typeOf(value)]++
			}
		}
	}
	return counts
}

// Surroundings are what decides the type of a label, which Envoy compares as well as the value. The zero value has no
// cluster and no hosts.
type Surroundings struct {
	InYAML bool // where text such as 1.5 cannot be a number

	matched, hosts, changing typeCounts
	criteria                 []*corev3.Metadata // that matched counts
}

// NewSurroundings takes the labels that clusters and routes match on, and those of all hosts.
func NewSurroundings(matched, hosts []*corev3.Metadata) Surroundings {
	return Surroundings{matched: countTypes(matched), hosts: countTypes(hosts), criteria: matched}
}

// Changing returns the surroundings of some of the hosts. Their own types count only if no other host has the label.
func (s Surroundings) Changing(hosts ...*corev3.Metadata) Surroundings {
	s.changing = countTypes(hosts)
	return s
}

// typeOf returns the one type that the surroundings give a label, or nil.
func (s Surroundings) typeOf(l Label, text string) reflect.Type {
	others := maps.Clone(s.hosts[l])
	maps.DeleteFunc(others, func(t reflect.Type, n int) bool { return n <= s.changing[l][t] })
	for _, types := range []map[reflect.Type]int{s.matchedTypes(l, text), others, s.changing[l]} {
		if len(types) > 1 {
			return nil
		}
		for only := range types {
			return only
		}
	}
	return nil
}

// matchedTypes returns the types with which clusters and routes match a label. If they differ, as for the versions 2 and
// "beta", the values that read like the text decide.
func (s Surroundings) matchedTypes(l Label, text string) map[reflect.Type]int {
	if len(s.matched[l]) <= 1 {
		return s.matched[l]
	}

	types := map[reflect.Type]int{}
	for _, metadata := range s.criteria {
		value := metadata.GetFilterMetadata()[l.Namespace].GetFields()[l.Key]
		if value != nil && fmt.Sprint(value.AsInterface()) == text {
			types[typeOf(value)]++
		}
	}
	if len(types) == 0 {
		return s.matched[l]
	}
	return types
}

// typed reads the text as the label's type, or as a string if it has none or the text is not of that type.
func (s Surroundings) typed(l Label, text string) *structpb.Value {
	wanted := s.typeOf(l, text)
	if wanted == nil && l == (Label{SubsetNamespace, "canary"}) { // which Envoy itself reads
		wanted = typeOf(structpb.NewBoolValue(true))
	}
	plain, value := structpb.NewStringValue(text), &structpb.Value{}
	if wanted == nil || wanted == typeOf(plain) {
		return plain
	}
	if b, ok := parseBool(text); ok {
		text = fmt.Sprint(b)
	}
	if value.UnmarshalJSON([]byte(text)) != nil || typeOf(value) != wanted {
		return plain
	}
	if s.InYAML && needsJSON(value) {
		return plain
	}
	return value
}

// InSubset reports whether an endpoint can be in a subset. With list_as_any, a list puts it in several.
func InSubset(e *endpointv3.LbEndpoint, match map[string]any) bool {
	for key, want := range match {
		if value := (Label{SubsetNamespace, key}).In(e); value.GetListValue() == nil && !reflect.DeepEqual(value.AsInterface(), want) {
			return false
		}
	}
	return true
}
