// Package redact removes credentials from Envoy messages before they are printed or recorded.
package redact

import (
	"bytes"

	udpa "github.com/cncf/xds/go/udpa/annotations"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/internal/envoyapi"
)

// placeholder is what Envoy's config dump shows in place of a sensitive value.
const placeholder = "[redacted]"

// maxDepth bounds the recursion: protobuf's own limit starts again inside every Any.
const maxDepth = 200

// Message returns a copy of m without header values and without the fields that Envoy's API marks as sensitive, such as
// private keys. It looks inside every Any of a known type.
func Message[M proto.Message](m M) M {
	m = proto.CloneOf(m)
	walk(m.ProtoReflect(), false, 0)
	return m
}

// Applied reports whether Message or Envoy has replaced a value in m.
func Applied(m proto.Message) bool {
	data, err := proto.Marshal(m)
	return err == nil && bytes.Contains(data, []byte(placeholder))
}

// walk redacts m in place and reports whether it changed. Below a sensitive field all text is sensitive.
func walk(m protoreflect.Message, sensitive bool, depth int) (changed bool) {
	if depth > maxDepth {
		proto.Reset(m.Interface())
		return true
	}
	if packed, ok := m.Interface().(*anypb.Any); ok {
		return walkAny(packed, sensitive, depth)
	}
	m.Range(func(fd protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		sensitive := sensitive || isSensitive(fd)
		visit := func(v protoreflect.Value, set func(protoreflect.Value)) {
			switch value := v.Interface().(type) {
			case protoreflect.Message:
				changed = walk(value, sensitive, depth+1) || changed
			case string:
				if sensitive {
					set(protoreflect.ValueOfString(placeholder))
					changed = true
				}
			case []byte:
				if sensitive {
					set(protoreflect.ValueOfBytes([]byte(placeholder)))
					changed = true
				}
			}
		}
		switch {
		case fd.IsList():
			for i := range v.List().Len() {
				visit(v.List().Get(i), func(to protoreflect.Value) { v.List().Set(i, to) })
			}
		case fd.IsMap():
			for key, entry := range v.Map().Range {
				visit(entry, func(to protoreflect.Value) { v.Map().Set(key, to) })
			}
		default:
			visit(v, func(to protoreflect.Value) { m.Set(fd, to) })
		}
		return true
	})
	return changed
}

// walkAny keeps the original bytes unless there is something to redact.
func walkAny(packed *anypb.Any, sensitive bool, depth int) bool {
	inner, err := envoyapi.Unpack(packed)
	if err != nil {
		if sensitive {
			packed.Value = nil
		}
		return sensitive
	}
	if !walk(inner.ProtoReflect(), sensitive, depth+1) {
		return false
	}
	if packed.Value, err = (proto.MarshalOptions{Deterministic: true}).Marshal(inner); err != nil {
		packed.Value = nil
	}
	return true
}

func isSensitive(fd protoreflect.FieldDescriptor) bool {
	// The API does not mark these, but they are where tokens for control planes and health checks go.
	switch fd.Parent().Name() {
	case "HeaderValue":
		return fd.Name() != "key"
	case "CallCredentials":
		return true
	}
	marked, _ := proto.GetExtension(fd.Options(), udpa.E_Sensitive).(bool)
	return marked
}
