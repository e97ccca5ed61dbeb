package envoyapi

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/diag"
)

// maxPathLength ends a walk through Anys that are nested without bound in binary input.
const maxPathLength = 200

// Visit is a message that Walk reached.
type Visit struct {
	Message proto.Message
	Path    diag.Path
	// Field is the field that holds the message; nil for the root.
	Field protoreflect.FieldDescriptor
	// Packed is set if the message was unpacked from an Any.
	Packed bool
}

// Walk calls visit for m, which is at path, and for the messages inside it in the order of their fields. It does not
// enter a message for which visit returns false. An Any is replaced by its content if that can be unpacked.
func Walk(m proto.Message, path diag.Path, visit func(Visit) bool) {
	walk(Visit{Message: m, Path: path}, visit)
}

func walk(v Visit, visit func(Visit) bool) {
	if a, ok := v.Message.(*anypb.Any); ok {
		if content, err := Unpack(a); err == nil {
			v.Message, v.Packed = content, true
		}
	}
	if len(v.Path) > maxPathLength || !visit(v) {
		return
	}

	m := v.Message.ProtoReflect()
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		fd := fields.Get(i)
		if fd.Message() == nil || !m.Has(fd) {
			continue
		}

		enter := func(value protoreflect.Value, path diag.Path) {
			walk(Visit{Message: value.Message().Interface(), Path: path, Field: fd}, visit)
		}
		switch value, path := m.Get(fd), v.Path.Field(string(fd.Name())); {
		case fd.IsList():
			for k := range value.List().Len() {
				enter(value.List().Get(k), path.Index(k))
			}
		case !fd.IsMap():
			enter(value, path)
		case fd.MapValue().Message() != nil:
			for _, key := range SortedKeys(value.Map()) {
				enter(value.Map().Get(key), path.Key(key.String()))
			}
		}
	}
}

// SortedKeys returns the keys of a map in the order of their text.
func SortedKeys(m protoreflect.Map) []protoreflect.MapKey {
	keys := make([]protoreflect.MapKey, 0, m.Len())
	for key := range m.Range {
		keys = append(keys, key)
	}
	slices.SortFunc(keys, func(a, b protoreflect.MapKey) int { return cmp.Compare(a.String(), b.String()) })
	return keys
}
