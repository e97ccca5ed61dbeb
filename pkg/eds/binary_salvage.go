package eds

import (
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/text/decode"
)

// salvage are the bytes of a message that protobuf has read when it meets damage, and whether there is none. A message
// that was begun counts, with its fields up to there, and so does a string.
func salvage(b []byte, md protoreflect.MessageDescriptor, depth int) (out []byte, whole bool) {
	if depth > decode.WireDepthLimit {
		return nil, false
	}
	sound := 0 // bytes of b that are taken as they are
	for rest := b; len(rest) > 0; {
		number, kind, n := protowire.ConsumeTag(rest)
		if n < 0 || number > protowire.MaxValidNumber || kind == protowire.EndGroupType {
			return b[:sound:sound], false
		}
		size := protowire.ConsumeFieldValue(number, kind, rest[n:])
		if kind != protowire.BytesType {
			if size < 0 && kind == protowire.StartGroupType { // it is there, with what was read of it
				out = protowire.AppendTag(b[:sound:sound], number, kind)
				return protowire.AppendTag(out, number, protowire.EndGroupType), false
			}
			if size < 0 {
				return b[:sound:sound], false
			}
		} else if value, ok := salvageValue(rest[n:], size, md, number, depth); !ok {
			out = b[:sound:sound]
			if value != nil {
				out = protowire.AppendBytes(protowire.AppendTag(out, number, kind), value)
			}
			return out, false
		}
		sound += n + size
		rest = rest[n+size:]
	}
	return b, true
}

// salvageValue is what is left of the value of a length-delimited field, nil where nothing is: a message is there as soon
// as its tag is, an entry of a map only when it is whole.
func salvageValue(b []byte, size int, md protoreflect.MessageDescriptor, number protowire.Number, depth int) (value []byte, whole bool) {
	fd := md.Fields().ByNumber(number)
	isMessage, isString := fd != nil && fd.Message() != nil, fd != nil && fd.Kind() == protoreflect.StringKind
	_, n := protowire.ConsumeVarint(b)
	switch {
	case n < 0 && isMessage && !fd.IsMap():
		return []byte{}, false
	case n < 0:
		return nil, false
	}
	value = b[n:]
	if size >= 0 {
		value = b[n:size]
	}
	whole = size >= 0
	switch {
	case isMessage:
		var sound bool
		value, sound = salvage(value, fd.Message(), depth+1)
		whole = whole && sound
		if !whole && fd.IsMap() {
			return nil, false
		}
	case isString && !utf8.Valid(value):
		return []byte(strings.ToValidUTF8(string(value), string(utf8.RuneError))), false
	}
	if value == nil {
		value = []byte{}
	}
	return value, whole
}
