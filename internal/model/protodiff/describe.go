package protodiff

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/text/textedit"
)

const maxWidth = 100 // of a described value, in characters

// describeBoth returns two values of the last of the fields, or two of its elements, on one line each. The text of an invalid
// value is empty, and both are if they would read the same.
func describeBoth(fields []protoreflect.FieldDescriptor, old, current protoreflect.Value) (was, now string) {
	f := fields[len(fields)-1]
	var holder protoreflect.FieldDescriptor
	if i := slices.IndexFunc(fields, redact.HoldsPlainPatterns); i >= 0 {
		holder = fields[i]
	}
	describe := func(v protoreflect.Value) string {
		w := describer{holder: holder}
		if v.IsValid() {
			w.value(f, v)
		}
		return w.String()
	}
	was, now = describe(old), describe(current)
	if isLong := max(len(was), len(now)) > maxWidth; isLong && f.IsList() && f.Message() == nil {
		removed, added := ownItems(old.List(), current.List(), describe), ownItems(current.List(), old.List(), describe)
		if removed != added {
			return shorten(removed), shorten(added)
		}
	}
	if was == now {
		return "", ""
	}
	return Excerpts(was, now)
}

// ownItems describes the items of a list of scalars that another list lacks. Dots stand for the rest.
func ownItems(list, other protoreflect.List, describe func(protoreflect.Value) string) string {
	shared := map[string]bool{}
	for i := range other.Len() {
		shared[other.Get(i).String()] = true
	}
	var items []string
	for i := range list.Len() {
		if !shared[list.Get(i).String()] {
			items = append(items, describe(list.Get(i)))
		}
	}
	if len(items) < list.Len() {
		items = slices.Insert(items, 0, "...")
	}
	return "[" + strings.Join(items, ", ") + "]"
}

// Excerpts shortens two long texts to a part that shows their first difference.
func Excerpts(was, now string) (string, string) {
	const context = 30 // characters before the difference
	a, b := []rune(was), []rune(now)
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	if max(len(a), len(b)) <= maxWidth || same <= context {
		return shorten(was), shorten(now)
	}
	return shorten("..." + string(a[same-context:])), shorten("..." + string(b[same-context:]))
}

func shorten(text string) string {
	if runes := []rune(text); len(runes) > maxWidth {
		return string(runes[:maxWidth-3]) + "..."
	}
	return text
}

type describer struct {
	strings.Builder
	holder protoreflect.FieldDescriptor // the field around the value for which redact.HoldsPlainPatterns is true, or nil
	// scope is set to write a value in full and to hide only its secrets. lines then collects the lines of its scripts.
	scope *redact.Scope
	lines []textedit.Line
}

func (w *describer) value(f protoreflect.FieldDescriptor, v protoreflect.Value) {
	if w.scope == nil && w.Len() > 4*maxWidth { // the rest is cut off anyway
		return
	}
	if w.hides(f) {
		w.WriteString(redact.Placeholder)
		return
	}
	if w.holder == nil && redact.HoldsPlainPatterns(f) {
		w.holder = f
		defer func() { w.holder = nil }()
	}

	switch value := v.Interface().(type) {
	case protoreflect.List:
		w.WriteByte('[')
		for i := range value.Len() {
			w.separate(i)
			w.value(f, value.Get(i))
		}
		w.WriteByte(']')
	case protoreflect.Map:
		w.entries(f, value)
	case protoreflect.Message:
		w.message(unpack(value))
	case protoreflect.EnumNumber:
		if named := cmp.Or(f.MapValue(), f).Enum().Values().ByNumber(value); named != nil {
			w.WriteString(string(named.Name()))
		} else {
			w.WriteString(v.String())
		}
	case []byte:
		w.WriteString(redact.Placeholder)
	case string:
		switch {
		case w.scope != nil:
			w.wholeString(cmp.Or(w.holder, f), value)
		case value != "" && redact.MayBeSecret(cmp.Or(w.holder, f), value):
			w.WriteString(redact.Placeholder)
		default:
			w.WriteString(strconv.Quote(value))
		}
	default:
		w.WriteString(v.String())
	}
}

// hides reports whether the whole value of a field is secret.
func (w *describer) hides(f protoreflect.FieldDescriptor) bool {
	if w.scope != nil {
		return w.scope.IsSecret()
	}
	return redact.IsSensitive(f)
}

func (w *describer) separate(index int) {
	if index > 0 {
		w.WriteString(", ")
	}
}

func (w *describer) entries(f protoreflect.FieldDescriptor, m protoreflect.Map) {
	w.WriteByte('{')
	for i, key := range envoyapi.SortedKeys(m) {
		w.separate(i)
		w.WriteString(key.String() + ": ")
		if w.scope != nil {
			w.within(w.scope.Entry(f, m, key.String()), f, m.Get(key))
		} else {
			w.value(f, m.Get(key))
		}
	}
	w.WriteByte('}')
}

func (w *describer) message(m protoreflect.Message) {
	switch known := m.Interface().(type) {
	case *durationpb.Duration:
		w.WriteString(known.AsDuration().String())
		return
	case *anypb.Any:
		w.WriteString(string(known.MessageName()))
		return
	case *structpb.Value:
		for f, v := range m.Range {
			w.value(f, v)
		}
		return
	}

	fields := m.Descriptor().Fields()
	if m.Descriptor().ParentFile().Package() == "google.protobuf" && fields.Len() == 1 { // a wrapper, a Struct or a list
		w.value(fields.Get(0), m.Get(fields.Get(0)))
		return
	}

	w.WriteByte('{')
	written := 0
	for i := range fields.Len() {
		f := fields.Get(i)
		if !m.Has(f) {
			continue
		}
		w.separate(written)
		w.WriteString(string(f.Name()) + ": ")
		if w.scope != nil {
			w.within(w.scope.Field(m, f), f, m.Get(f))
		} else {
			w.value(f, m.Get(f))
		}
		written++
	}
	w.WriteByte('}')
}
