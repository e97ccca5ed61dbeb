package envoyapi

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// SameContent reports whether Envoy takes two versions of a resource to be the same. Unlike proto.Equal, it compares the content
// of extensions, whose bytes vary if a server writes the entries of a map in random order.
func SameContent[M proto.Message](a, b M) bool {
	if proto.Equal(a, b) {
		return true
	}
	if !a.ProtoReflect().IsValid() || !b.ProtoReflect().IsValid() {
		return false
	}
	return proto.Equal(WithSortedExtensions(a), WithSortedExtensions(b))
}

// WithSortedExtensions returns a copy in which equal extensions have equal bytes.
func WithSortedExtensions[M proto.Message](m M) M {
	return Normalized(m, func(protoreflect.Value) {})
}

// Normalized returns a copy after calling visit for each of its values, innermost first. Each Any of a known type is
// visited too, and encoded again deterministically.
func Normalized[M proto.Message](m M, visit func(protoreflect.Value)) M {
	m = proto.CloneOf(m)
	_ = protorange.Options{}.Range(m.ProtoReflect(), nil, func(at protopath.Values) error {
		visit(at.Index(-1).Value)
		if step := at.Index(-1); step.Step.Kind() == protopath.AnyExpandStep {
			packed := at.Index(-2).Value.Message()
			data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(step.Value.Message().Interface())
			packed.Set(packed.Descriptor().Fields().ByName("value"), protoreflect.ValueOfBytes(data))
		}
		return nil
	}) // the callback never fails
	return m
}
