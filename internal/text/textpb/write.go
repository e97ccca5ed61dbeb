package textpb

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// Writer writes text protobuf, the same bytes for the same message: prototext varies its spaces on purpose.
type Writer struct {
	// AsEnvoy orders fields by number and escapes all but ASCII, as Envoy's errors do. Otherwise the order is that of the
	// .proto file.
	AsEnvoy bool

	out    []byte
	indent int
}

// Bytes returns what has been written.
func (w *Writer) Bytes() []byte { return w.out }

func (w *Writer) line(text string) {
	w.out = append(w.out, strings.Repeat("  ", w.indent)...)
	w.out = append(w.out, text...)
	w.out = append(w.out, '\n')
}

// Block writes a field that is a message, whose fields inner writes.
func (w *Writer) Block(name string, inner func()) {
	w.line(name + " {")
	w.indent++
	inner()
	w.indent--
	w.line("}")
}

// Message writes the fields of a message. An Any is expanded if its type is known.
func (w *Writer) Message(m protoreflect.Message) {
	if a, ok := m.Interface().(*anypb.Any); ok {
		if inner, err := envoyapi.Unpack(a); err == nil {
			w.Block("["+a.GetTypeUrl()+"]", func() { w.Message(inner.ProtoReflect()) })
			return
		}
	}

	var fields []protoreflect.FieldDescriptor
	for fd := range m.Range {
		fields = append(fields, fd)
	}
	slices.SortFunc(fields, func(a, b protoreflect.FieldDescriptor) int {
		if w.AsEnvoy {
			return cmp.Compare(a.Number(), b.Number())
		}
		return cmp.Compare(a.Index(), b.Index())
	})

	for _, fd := range fields {
		w.field(fd, m.Get(fd))
	}
}

func (w *Writer) field(fd protoreflect.FieldDescriptor, v protoreflect.Value) {
	switch {
	case fd.IsMap():
		for _, k := range envoyapi.SortedKeys(v.Map()) {
			w.Block(string(fd.Name()), func() {
				w.value(fd.MapKey(), k.Value())
				w.value(fd.MapValue(), v.Map().Get(k))
			})
		}
	case fd.IsList():
		for i := range v.List().Len() {
			w.value(fd, v.List().Get(i))
		}
	default:
		w.value(fd, v)
	}
}

func (w *Writer) value(fd protoreflect.FieldDescriptor, v protoreflect.Value) {
	if fd.Message() != nil {
		w.Block(string(fd.Name()), func() { w.Message(v.Message()) })
		return
	}
	w.line(string(fd.Name()) + ": " + w.scalar(fd, v))
}

func (w *Writer) scalar(fd protoreflect.FieldDescriptor, v protoreflect.Value) string {
	quote := quoteUnicode
	if w.AsEnvoy {
		quote = quoteASCII
	}

	switch fd.Kind() {
	case protoreflect.StringKind:
		return quote(v.String())
	case protoreflect.BytesKind:
		return quote(string(v.Bytes()))
	case protoreflect.EnumKind:
		if known := fd.Enum().Values().ByNumber(v.Enum()); known != nil {
			return string(known.Name())
		}
	case protoreflect.FloatKind:
		return formatFloat(v.Float(), 32)
	case protoreflect.DoubleKind:
		return formatFloat(v.Float(), 64)
	}
	return v.String()
}

func formatFloat(f float64, bits int) string {
	switch {
	case math.IsNaN(f):
		return "nan"
	case math.IsInf(f, 1):
		return "inf"
	case math.IsInf(f, -1):
		return "-inf"
	}
	return strconv.FormatFloat(f, 'g', -1, bits)
}

// quoteUnicode keeps printable UTF-8, and writes the rest in octal.
func quoteUnicode(s string) string {
	var b strings.Builder
	b.WriteByte('"')
	for s != "" {
		r, n := utf8.DecodeRuneInString(s)
		switch {
		case r == '"' || r == '\\':
			b.WriteByte('\\')
			b.WriteRune(r)
		case r == '\n':
			b.WriteString(`\n`)
		case r == utf8.RuneError && n == 1, !unicode.IsPrint(r):
			for i := range n {
				fmt.Fprintf(&b, `\%03o`, s[i])
			}
		default:
			b.WriteString(s[:n])
		}
		s = s[n:]
	}
	b.WriteByte('"')
	return b.String()
}

// quoteASCII writes a string as C++ protobuf does: all but printable ASCII is escaped.
func quoteASCII(s string) string {
	var b strings.Builder
	b.WriteByte('"')
	for i := range len(s) {
		switch c := s[i]; {
		case c == '\n':
			b.WriteString(`\n`)
		case c == '\r':
			b.WriteString(`\r`)
		case c == '\t':
			b.WriteString(`\t`)
		case c == '"' || c == '\'' || c == '\\':
			b.WriteByte('\\')
			b.WriteByte(c)
		case c < ' ' || c >= utf8.RuneSelf-1:
			fmt.Fprintf(&b, `\%03o`, c)
		default:
			b.WriteByte(c)
		}
	}
	b.WriteByte('"')
	return b.String()
}
