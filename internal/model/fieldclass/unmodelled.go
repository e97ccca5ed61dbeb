package fieldclass

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// maxDepth ends a search through Anys that are nested without bound in binary input.
const maxDepth = 100

// Unmodelled returns the sorted names of the fields of class Shares that are set in the messages or inside them. It does
// not enter the lists of which a request uses only some items, such as filters and routes: pass those items as well.
func Unmodelled(messages ...proto.Message) []string {
	var names []string
	for _, m := range messages {
		names = appendUnmodelled(names, m.ProtoReflect(), 0)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func appendUnmodelled(names []string, m protoreflect.Message, depth int) []string {
	if packed, ok := m.Interface().(*anypb.Any); ok {
		content, err := envoyapi.Unpack(packed)
		if err != nil {
			return names
		}
		m = content.ProtoReflect()
	}
	for field, value := range m.Range {
		switch class := Field(Modelled, field); {
		case class == Shares && !isFalse(value):
			names = append(names, string(field.Name()))
		case class != Modelled || field.Message() == nil || isChosen(field) || depth == maxDepth:
		case field.IsList():
			for i := range value.List().Len() {
				names = appendUnmodelled(names, value.List().Get(i).Message(), depth+1)
			}
		case !field.IsMap():
			names = appendUnmodelled(names, value.Message(), depth+1)
		case field.MapValue().Message() != nil:
			for _, item := range value.Map().Range {
				names = appendUnmodelled(names, item.Message(), depth+1)
			}
		}
	}
	return names
}

// isChosen reports whether only some of a field's content applies to a request. The endpoints have no unmodelled fields.
func isChosen(field protoreflect.FieldDescriptor) bool {
	switch field.Name() {
	case "filter_chains", "default_filter_chain", "filter_chain_match", "api_listener", "listener_filters", "filters", "http_filters",
		"typed_per_filter_config", "route_config", "virtual_hosts", "routes", "match", "load_assignment":
		return true
	}
	return false
}

// isFalse reports whether a value is a BoolValue that spells out the default.
func isFalse(value protoreflect.Value) bool {
	m, ok := value.Interface().(protoreflect.Message)
	if !ok {
		return false
	}
	flag, ok := m.Interface().(interface{ GetValue() bool })
	return ok && !flag.GetValue()
}
