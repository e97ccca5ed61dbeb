package literal

import (
	"encoding/base64"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/fieldmaskpb"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// literalOf writes a message in proto JSON form, fields in the order of the .proto file.
func literalOf(m protoreflect.Message) (*Value, error) {
	switch v := m.Interface().(type) {
	case *durationpb.Duration:
		return String(canonical.Duration(v)), nil
	case *structpb.Struct:
		return structLiteral(v), nil
	case *structpb.Value:
		return valueLiteral(v), nil
	case *structpb.ListValue:
		return valueLiteral(structpb.NewListValue(v)), nil
	case *anypb.Any:
		return anyLiteral(v)
	case *timestamppb.Timestamp, *fieldmaskpb.FieldMask:
		text, err := protojson.Marshal(v)
		return String(strings.Trim(string(text), `"`)), err
	}
	if IsWrapper(m.Descriptor()) {
		fd := m.Descriptor().Fields().ByNumber(1)
		return FromScalar(fd, m.Get(fd)), nil
	}
	out := Map()
	fds := m.Descriptor().Fields()
	for i := range fds.Len() {
		fd := fds.Get(i)
		if !m.Has(fd) {
			continue
		}
		v, err := fieldLiteral(fd, m.Get(fd))
		if err != nil {
			return nil, err
		}
		out.Put(string(fd.Name()), v)
	}
	return out, nil
}

// fieldLiteral writes the value of a field.
func fieldLiteral(fd protoreflect.FieldDescriptor, v protoreflect.Value) (*Value, error) {
	switch {
	case fd.IsMap():
		return mapFieldLiteral(fd, v.Map())
	case fd.IsList():
		out := List()
		for i := range v.List().Len() {
			item, err := oneLiteral(fd, v.List().Get(i))
			if err != nil {
				return nil, err
			}
			out.Items = append(out.Items, item)
		}
		return out, nil
	}
	return oneLiteral(fd, v)
}

func oneLiteral(fd protoreflect.FieldDescriptor, v protoreflect.Value) (*Value, error) {
	if fd.Message() != nil {
		return literalOf(v.Message())
	}
	return FromScalar(fd, v), nil
}

func mapFieldLiteral(fd protoreflect.FieldDescriptor, m protoreflect.Map) (*Value, error) {
	out := &Value{Kind: KindMap, Verbatim: true}
	for _, k := range envoyapi.SortedKeys(m) {
		v, err := oneLiteral(fd.MapValue(), m.Get(k))
		if err != nil {
			return nil, err
		}
		out.Put(k.String(), v)
	}
	return out, nil
}

// FromScalar converts the value of a field that is not a message.
func FromScalar(fd protoreflect.FieldDescriptor, v protoreflect.Value) *Value {
	switch fd.Kind() {
	case protoreflect.StringKind:
		return String(v.String())
	case protoreflect.BytesKind:
		return String(base64.StdEncoding.EncodeToString(v.Bytes()))
	case protoreflect.EnumKind:
		if ev := fd.Enum().Values().ByNumber(v.Enum()); ev != nil {
			return Enum(string(ev.Name()))
		}
		return Bare(strconv.Itoa(int(v.Enum())))
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		switch f := v.Float(); {
		case math.IsNaN(f):
			return String("NaN")
		case math.IsInf(f, 1):
			return String("Infinity")
		case math.IsInf(f, -1):
			return String("-Infinity")
		case fd.Kind() == protoreflect.FloatKind:
			return Bare(strconv.FormatFloat(f, 'g', -1, 32))
		}
		return Bare(NumberText(v.Float()))
	}
	return Bare(v.String())
}

// IsWrapper reports whether md is a wrapper type such as UInt32Value.
func IsWrapper(md protoreflect.MessageDescriptor) bool {
	return md.FullName().Parent() == "google.protobuf" && strings.HasSuffix(string(md.Name()), "Value") && md.Name() != "Value" && md.Name() != "ListValue"
}

// NumberText formats a number, without an exponent if it is an integer.
func NumberText(f float64) string {
	if f == float64(int64(f)) && f < 1e15 && f > -1e15 {
		return strconv.FormatInt(int64(f), 10)
	}
	return strconv.FormatFloat(f, 'g', -1, 64)
}

func structLiteral(s *structpb.Struct) *Value {
	out := &Value{Kind: KindMap, Verbatim: true}
	keys := make([]string, 0, len(s.GetFields()))
	for k := range s.GetFields() {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	for _, k := range keys {
		out.Put(k, valueLiteral(s.GetFields()[k]))
	}
	return out
}

func valueLiteral(v *structpb.Value) *Value {
	switch k := v.GetKind().(type) {
	case *structpb.Value_StringValue:
		return String(k.StringValue)
	case *structpb.Value_BoolValue:
		return &Value{Text: strconv.FormatBool(k.BoolValue), Verbatim: true}
	case *structpb.Value_NumberValue:
		return &Value{Text: NumberText(k.NumberValue), Verbatim: true}
	case *structpb.Value_StructValue:
		return structLiteral(k.StructValue)
	case *structpb.Value_ListValue:
		out := List()
		for _, item := range k.ListValue.GetValues() {
			out.Items = append(out.Items, valueLiteral(item))
		}
		return out
	}
	return &Value{Text: "null", Verbatim: true}
}

// anyLiteral writes an Any whose type is known.
func anyLiteral(a *anypb.Any) (*Value, error) {
	if a.GetTypeUrl() == "" && len(a.GetValue()) == 0 {
		return Map(), nil
	}
	inner, err := contentOf(a)
	if err != nil {
		return nil, fmt.Errorf("cannot write a message of type %q as text: unknown type or corrupt content", a.GetTypeUrl())
	}
	out := Map()
	out.Put("@type", String(a.GetTypeUrl()))
	v, err := literalOf(inner.ProtoReflect())
	if err != nil {
		return nil, err
	}
	if v.Kind != KindMap || v.Verbatim {
		out.Put("value", v)
		return out, nil
	}
	for i, k := range v.Keys {
		out.Put(k, v.Items[i])
	}
	return out, nil
}

// contentOf unpacks an Any. Of the spellings of an assignment's type only one of each version is the name of a message.
func contentOf(a *anypb.Any) (proto.Message, error) {
	v, ok := envoyapi.VersionOfURL(a.GetTypeUrl())
	if !ok {
		return envoyapi.Unpack(a)
	}
	m := envoyapi.NewAssignment(v)
	return m, proto.Unmarshal(a.GetValue(), m)
}

// FromMessage converts a message, with its fields in the order of the .proto file.
func FromMessage(m proto.Message) (*Value, error) { return literalOf(m.ProtoReflect()) }
