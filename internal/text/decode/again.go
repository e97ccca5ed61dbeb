package decode

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// JSON may have a message twice in one object. Protobuf's reader reads the second copy into the same message, but clears
// each field of it when the copy sets that for the first time (RecordAsSeen of json/internal/parser_traits.h): what the
// second copy has replaces what the first one had, lists and messages as a whole, and the rest stays. A list that is
// twice in one object is continued.

// isSingularMessage tells of a field that is one message.
func isSingularMessage(fd protoreflect.FieldDescriptor) bool {
	return fd != nil && fd.Message() != nil && !fd.IsList() && !fd.IsMap()
}

// overlay are the fields of a message, those of the second copy instead of the same ones of the first.
func overlay(first, second []byte) []byte {
	set := map[protowire.Number]bool{}
	EachField(second, func(number protowire.Number, _ protowire.Type, _ []byte) bool {
		set[number] = true
		return true
	})
	var out []byte
	for rest := first; len(rest) > 0; {
		number, _, n := protowire.ConsumeField(rest)
		if n < 0 {
			break
		}
		if !set[number] {
			out = append(out, rest[:n]...)
		}
		rest = rest[n:]
	}
	return append(out, second...)
}

// replaced are the fields of an object, with one value of each message that was there more than once.
func (d *Decoder) replaced(b []byte, m *MessageInfo) []byte {
	values := map[protowire.Number][]byte{}
	isMessage := func(number protowire.Number, kind protowire.Type) bool {
		return kind == protowire.BytesType && isSingularMessage(m.md.Fields().ByNumber(number))
	}
	EachField(b, func(number protowire.Number, kind protowire.Type, value []byte) bool {
		if isMessage(number, kind) {
			v, _ := protowire.ConsumeBytes(value)
			values[number] = overlay(values[number], v)
		}
		return true
	})
	var out []byte
	EachField(b, func(number protowire.Number, kind protowire.Type, value []byte) bool {
		switch v, first := values[number]; {
		case !isMessage(number, kind):
			out = append(protowire.AppendTag(out, number, kind), value...)
		case first:
			out = protowire.AppendBytes(protowire.AppendTag(out, number, kind), v)
			delete(values, number)
		}
		return true
	})
	return out
}

// EachField calls f for every field on the wire, with what follows its tag, until f returns false. It is false when the bytes
// are damaged.
func EachField(b []byte, f func(number protowire.Number, kind protowire.Type, value []byte) bool) bool {
	for len(b) > 0 {
		number, kind, n := protowire.ConsumeTag(b)
		if n < 0 {
			return false
		}
		size := protowire.ConsumeFieldValue(number, kind, b[n:])
		if size < 0 {
			return false
		}
		if !f(number, kind, b[n:n+size]) {
			break
		}
		b = b[n+size:]
	}
	return true
}
