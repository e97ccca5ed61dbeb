// Package fieldchange changes one field of a message at random, for tests that must not depend on a list of known fields.
package fieldchange

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"
)

// Changer makes random changes.
type Changer struct {
	*rand.Rand
	// Allow reports whether a field may be changed. Its path is that of the message.
	Allow func(path string, f protoreflect.FieldDescriptor) bool
	// Text returns another value for a text field.
	Text func(f protoreflect.FieldDescriptor, old string) string
}

// Change returns a copy of root in which one field is set, changed or cleared, and the path of that field. Half of the
// changes are to fields that are set.
func (c Changer) Change(root proto.Message) (changed proto.Message, path string) {
	count := 0
	Visit(root, func(string, protoreflect.Message) bool { count++; return false })
	for {
		changed, path = proto.Clone(root), ""
		remaining := c.IntN(count)
		Visit(changed, func(at string, m protoreflect.Message) bool {
			remaining--
			if remaining != -1 {
				return false
			}
			if f := c.pickField(m); f != nil && c.Allow(at, f) && c.changeField(m, f, 0) {
				path = at + "." + string(f.Name())
			}
			return path != ""
		})
		if path != "" {
			return changed, path[1:]
		}
	}
}

// Visit calls edit for each message in root, also inside an Any, except for protobuf's own types. edit reports whether it
// changed the message, which ends the visit.
func Visit(root proto.Message, edit func(path string, m protoreflect.Message) bool) {
	visit("", root.ProtoReflect(), edit)
}

func visit(path string, m protoreflect.Message, edit func(string, protoreflect.Message) bool) bool {
	if packed, ok := m.Interface().(*anypb.Any); ok {
		content, err := packed.UnmarshalNew()
		return err == nil && visit(path, content.ProtoReflect(), edit) && packed.MarshalFrom(content) == nil
	}
	if m.Descriptor().ParentFile().Package() == "google.protobuf" {
		return false
	}
	if edit(path, m) {
		return true
	}
	for _, f := range fieldsOf(m) {
		switch at := path + "." + string(f.Name()); {
		case f.Message() == nil || f.IsMap() || !m.Has(f):
		case !f.IsList():
			if visit(at, m.Get(f).Message(), edit) {
				return true
			}
		default:
			for i := range m.Get(f).List().Len() {
				if visit(fmt.Sprintf("%s[%d]", at, i), m.Get(f).List().Get(i).Message(), edit) {
					return true
				}
			}
		}
	}
	return false
}

func fieldsOf(m protoreflect.Message) []protoreflect.FieldDescriptor {
	fields := make([]protoreflect.FieldDescriptor, m.Descriptor().Fields().Len())
	for i := range fields {
		fields[i] = m.Descriptor().Fields().Get(i)
	}
	return fields
}

func (c Changer) pickField(m protoreflect.Message) protoreflect.FieldDescriptor {
	fields := fieldsOf(m)
	if c.IntN(2) == 0 {
		fields = slices.DeleteFunc(fields, func(f protoreflect.FieldDescriptor) bool { return !m.Has(f) })
	}
	if len(fields) == 0 {
		return nil
	}
	return fields[c.IntN(len(fields))]
}

// changeField reports whether the field now has another value.
func (c Changer) changeField(m protoreflect.Message, f protoreflect.FieldDescriptor, depth int) bool {
	before := proto.Clone(m.Interface())
	switch {
	case m.Has(f) && f.IsList() && c.IntN(2) == 0:
		list := m.Mutable(f).List()
		for i := c.IntN(list.Len()); i+1 < list.Len(); i++ {
			list.Set(i, list.Get(i+1))
		}
		list.Truncate(list.Len() - 1)
	case m.Has(f) && c.IntN(3) == 0:
		m.Clear(f)
	case f.IsMap():
		if entries := m.Mutable(f).Map(); f.MapKey().Kind() == protoreflect.StringKind {
			entries.Set(protoreflect.ValueOfString("key").MapKey(), c.value(f.MapValue(), entries.NewValue(), depth))
		}
	case f.IsList():
		list := m.Mutable(f).List()
		list.Append(c.value(f, list.NewElement(), depth))
	case f.Message() != nil:
		m.Set(f, c.value(f, m.NewField(f), depth))
	default:
		m.Set(f, c.value(f, m.Get(f), depth))
	}
	return !proto.Equal(before, m.Interface())
}

// value returns a random value, given the old one or an empty message.
func (c Changer) value(f protoreflect.FieldDescriptor, old protoreflect.Value, depth int) protoreflect.Value {
	number := []int64{0, 1, 2, 7, 50, 100, 503}[c.IntN(7)]
	switch v := old.Interface().(type) {
	case bool:
		return protoreflect.ValueOfBool(!v)
	case string:
		return protoreflect.ValueOfString(c.Text(f, v))
	case []byte:
		return protoreflect.ValueOfBytes(append(slices.Clip(v), 'x'))
	case protoreflect.EnumNumber:
		return protoreflect.ValueOfEnum(f.Enum().Values().Get(c.IntN(f.Enum().Values().Len())).Number())
	case int32:
		return protoreflect.ValueOfInt32(int32(number))
	case int64:
		return protoreflect.ValueOfInt64(number)
	case uint32:
		return protoreflect.ValueOfUint32(uint32(number))
	case uint64:
		return protoreflect.ValueOfUint64(uint64(number))
	case float32:
		return protoreflect.ValueOfFloat32(float32(number))
	case float64:
		return protoreflect.ValueOfFloat64(float64(number))
	}
	m := old.Message()
	switch m.Interface().(type) {
	case *durationpb.Duration:
		return protoreflect.ValueOfMessage(durationpb.New(time.Duration(number) * time.Millisecond).ProtoReflect())
	case *structpb.Value:
		return protoreflect.ValueOfMessage(structpb.NewNumberValue(float64(number)).ProtoReflect())
	case *anypb.Any:
		packed, _ := anypb.New(&structpb.Struct{}) // an empty message always encodes
		return protoreflect.ValueOfMessage(packed.ProtoReflect())
	}
	if fields := fieldsOf(m); len(fields) > 0 && depth < 3 {
		if inner := fields[c.IntN(len(fields))]; c.Allow("", inner) {
			c.changeField(m, inner, depth+1)
		}
	}
	return old
}
