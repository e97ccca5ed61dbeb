// Package protodiff finds every difference in meaning between two Envoy messages. It follows the descriptors, also inside
// each Any, so it needs no list of fields.
package protodiff

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Difference is one changed value, an added or removed element, or a new order of a list.
type Difference struct {
	// Fields lead from the compared messages to the value.
	Fields []protoreflect.FieldDescriptor
	// OldPath and NewPath differ in their indexes. The path of a missing element is that of its list.
	OldPath, NewPath diag.Path
	// Old and New are for display, and empty for a missing value. Both are empty if the value may be secret.
	Old, New string
	// OldValue and NewValue are invalid for a missing value, a secret and a new order.
	OldValue, NewValue protoreflect.Value
	// Elements are the list elements that contain the value, outermost first. They include both versions of each, and an
	// element that was added or removed.
	Elements []proto.Message
	// Added and Removed are set if the value is an element of a list or map that only one side has.
	Added, Removed bool

	holders [][2]protoreflect.Message // the old and the new message that has each of the Fields
}

// Name returns the names of the fields, joined by dots.
func (d *Difference) Name() string {
	var names []string
	for _, f := range d.Fields {
		if f.ParentFile().Package() != "google.protobuf" && f.Name() != "typed_config" {
			names = append(names, string(f.Name()))
		}
	}
	return strings.Join(names, ".")
}

// Through reports whether the value is in, or is itself, a field with one of the given names.
func (d *Difference) Through(names ...string) bool {
	return slices.ContainsFunc(d.Fields, func(f protoreflect.FieldDescriptor) bool { return slices.Contains(names, string(f.Name())) })
}

// Compare returns the differences between two messages of one type. It leaves out the fields in skip, which have the
// form "Message.field".
func Compare(before, after proto.Message, skip ...string) []Difference {
	return Options{Skip: skip}.Compare(before, after)
}

// Options say what a comparison leaves out, and what it knows about the surroundings of the messages.
type Options struct {
	Skip []string // as for Compare
	// CORSFilter is set if an entry of typed_per_filter_config with this key does the same as the deprecated field cors.
	CORSFilter string
	// OnlyKept names a list, as in Skip, whose added and removed elements are not reported.
	OnlyKept string
}

// Compare returns the differences between two messages of one type.
func (o Options) Compare(before, after proto.Message) []Difference {
	c := comparison{Options: o}
	c.messages(before.ProtoReflect(), after.ProtoReflect(), Difference{})
	return c.found
}

// maxDepth bounds the recursion, because protobuf's own limit starts again inside every Any.
const maxDepth = 200

type comparison struct {
	Options
	found []Difference
}

func shortName(f protoreflect.FieldDescriptor) string {
	return string(f.Parent().Name()) + "." + string(f.Name())
}

func (d Difference) enter(f protoreflect.FieldDescriptor) Difference {
	d.Fields = append(slices.Clip(d.Fields), f)
	if f.ParentFile().Package() != "google.protobuf" { // JSON has no level for the fields of a Struct
		d.OldPath, d.NewPath = d.OldPath.Field(string(f.Name())), d.NewPath.Field(string(f.Name()))
	}
	return d
}

func (c *comparison) messages(was, now protoreflect.Message, at Difference) {
	was, now = c.respelt(was.Interface(), now.Interface()).ProtoReflect(), c.respelt(now.Interface(), was.Interface()).ProtoReflect()
	at.holders = append(slices.Clip(at.holders), [2]protoreflect.Message{was, now})

	fields := was.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		had, has := was.Has(f), now.Has(f)
		isSet := had || has
		if !isSet || slices.Contains(c.Skip, shortName(f)) {
			continue
		}

		old, current := was.Get(f), now.Get(f)
		switch {
		case f.IsList() && !redact.IsSensitive(f): // it compares the elements itself
			c.lists(old.List(), current.List(), at.enter(f))
		case had && has && old.Equal(current):
		case redact.IsSensitive(f):
			isCollection := f.IsList() || f.IsMap()
			if had != has || isCollection || !bytes.Equal(fingerprint(old), fingerprint(current)) {
				c.found = append(c.found, at.enter(f)) // even the keys of a map below it are secret
			}
		case f.IsMap():
			c.maps(old.Map(), current.Map(), at.enter(f))
		case f.HasPresence() && !had:
			c.report(protoreflect.Value{}, current, at.enter(f))
		case f.HasPresence() && !has:
			c.report(old, protoreflect.Value{}, at.enter(f))
		default:
			c.values(old, current, at.enter(f))
		}
	}

	if !bytes.Equal(was.GetUnknown(), now.GetUnknown()) { // binary input for a newer API
		at.Old, at.New = "", ""
		c.found = append(c.found, at)
	}
}

func (c *comparison) values(old, current protoreflect.Value, at Difference) {
	if !old.Equal(current) {
		c.unequalValues(old, current, at)
	}
}

func (c *comparison) unequalValues(old, current protoreflect.Value, at Difference) {
	if _, isMessage := old.Interface().(protoreflect.Message); !isMessage || len(at.Fields) > maxDepth {
		c.report(old, current, at)
		return
	}
	was, now := unpack(old.Message()), unpack(current.Message())
	switch {
	case was.Descriptor() != now.Descriptor(): // in two Anys
		at.Old, at.New = typeIn(old), typeIn(current)
		c.found = append(c.found, at)
	case !isLeaf(was) && !isLeaf(now):
		c.messages(was, now, at)
	case !proto.Equal(was.Interface(), now.Interface()):
		c.report(old, current, at)
	}
}

func typeIn(packed protoreflect.Value) string {
	return string(packed.Message().Interface().(*anypb.Any).MessageName())
}

// isLeaf reports whether a message is written as one value, or is an Any of an unknown type.
func isLeaf(m protoreflect.Message) bool {
	switch m := m.Interface().(type) {
	case *structpb.Struct, *structpb.ListValue:
		return false
	case *structpb.Value:
		return m.GetStructValue() == nil && m.GetListValue() == nil
	}
	return m.Descriptor().ParentFile().Package() == "google.protobuf"
}

// unpack returns the content of an Any whose type is known, and any other message as it is.
func unpack(m protoreflect.Message) protoreflect.Message {
	if packed, ok := m.Interface().(*anypb.Any); ok {
		if content, err := envoyapi.Unpack(packed); err == nil {
			return content.ProtoReflect()
		}
	}
	return m
}

func (c *comparison) maps(was, now protoreflect.Map, at Difference) {
	keys := map[string]protoreflect.MapKey{}
	for _, m := range []protoreflect.Map{was, now} {
		for key := range m.Range {
			keys[key.String()] = key
		}
	}
	for _, name := range slices.Sorted(maps.Keys(keys)) {
		entry, old, current := at, was.Get(keys[name]), now.Get(keys[name])
		entry.OldPath, entry.NewPath = at.OldPath.Key(name), at.NewPath.Key(name)
		entry.Added = !old.IsValid()
		entry.Removed = !current.IsValid()
		if entry.Added || entry.Removed {
			c.report(old, current, entry)
		} else {
			c.values(old, current, entry)
		}
	}
}

// report adds a difference between two values, either of which may be invalid.
func (c *comparison) report(old, current protoreflect.Value, at Difference) {
	at.OldValue, at.NewValue = old, current
	at.Old, at.New = describeBoth(at.Fields, old, current)
	c.found = append(c.found, at)
}

// fingerprint is equal for two messages or scalars with the same content. The bytes of an Any are not, because they depend
// on the order in which its fields were written.
func fingerprint(v protoreflect.Value) []byte {
	m, ok := v.Interface().(protoreflect.Message)
	if !ok {
		return []byte(v.String())
	}
	var out []byte
	envoyapi.Walk(m.Interface(), nil, func(visit envoyapi.Visit) bool {
		own := visit.Message.ProtoReflect().New()
		for f, value := range visit.Message.ProtoReflect().Range {
			if cmp.Or(f.MapValue(), f).Message() == nil {
				own.Set(f, value)
			}
		}
		data, _ := proto.MarshalOptions{Deterministic: true, AllowPartial: true}.Marshal(own.Interface()) // it was decoded, so it encodes
		out = append(append(append(out, visit.Path.String()+" "+string(own.Descriptor().FullName())...), data...), visit.Message.ProtoReflect().GetUnknown()...)
		return true
	})
	return out
}
