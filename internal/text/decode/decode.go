package decode

import (
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// jsonDepthLimit is the number of nested objects and arrays that protobuf's JSON reader takes
// (json/internal/lexer.h, ParseOptions::kDefaultDepth).
const jsonDepthLimit = 100

// WireDepthLimit is the number of nested messages that protobuf's binary reader takes; an assignment that came in an
// Any is serialised and read again, so it meets this limit too.
const WireDepthLimit = 100

// frame is one step from the root of the decoded message to the value being read.
type frame struct {
	key   document.Node // the key as written; invalid for the steps that Envoy names itself
	name  string        // of such a step: "<any>", "<struct>", "<list>"
	typ   string        // type of such a step, as Envoy prints it
	info  *FieldInfo    // nil for such a step
	index int           // element of a list, or entry of a map; -1 when neither
	lists int           // lists inside the list before this element: Envoy counts them as well
	entry document.Node // key of a map's entry
}

// written is the step as it stands in Envoy's paths, without the index.
func (f frame) written() string {
	if f.key.IsValid() {
		text, _ := envoyjson.KeyText(f.key)
		return text
	}
	return f.name
}

// Options configure a Decoder. One that can change the message or add a problem also belongs in outcomeKey.
type Options struct {
	Schema       *Schema // a cache that decoders may share; nil creates one
	EnvoyVersion int     // minor version
	Location     Location

	// AllowTypeKey permits "@type" in the root object.
	AllowTypeKey bool
	// Skip leaves a field to the caller. It belongs to a message SkipDepth levels below the root.
	Skip      protoreflect.Name
	SkipDepth int
	// FirstWins prefers the first of two spellings of a field in YAML. Envoy chooses at random.
	FirstWins bool
	// StructNumbers reads YAML numbers in a Struct as numbers even where Envoy makes strings of them.
	StructNumbers bool
	// AssignmentsOnly drops the problems inside extensions that have nothing to do with load balancing.
	AssignmentsOnly bool
	// IsCustomType, if set, selects the unknown types in an Any that are reported as CustomType and leave the text readable.
	IsCustomType func(name string) bool
	// Digester, if set, gives an Any of an unknown type a digest of its text as its content.
	Digester *envoyjson.Digester
	// ShareMetadata lets equal metadata share one message.
	ShareMetadata bool
	// ProblemBytes, if set, counts the memory used by the problems of a whole file so that it can be bounded.
	ProblemBytes *int
	// SyntaxError is protobuf's text for the error at which a partly parsed document ends.
	SyntaxError string
}

// Result is what a Decoder found besides the message.
type Result struct {
	Problems      []diag.Problem
	Unreadable    bool            // a problem makes Envoy reject the whole text
	Skipped       []document.Node // the values of Options.Skip: both spellings, and in JSON all copies
	BothSpellings bool            // a field is present in snake_case and in camelCase
	NumberAsText  bool            // Options.StructNumbers would change a value
}

// Decoder reads one message. It writes what it can read in protobuf's wire format, whose rules for repeated occurrences of a
// field are those of protobuf's JSON reader: scalars are replaced, messages are merged and lists are continued.
type Decoder struct {
	Options
	Result

	keptWhole []problemKind // see abridge
	out       []byte        // the message in wire format
	frames    []frame
	jsonDepth int     // containers around the current value, in the document as Envoy gets it
	wireDepth int     // messages around it, from the root of the resource
	tooDeep   bool    // the JSON nesting limit was already reported
	tooNested bool    // the wire nesting limit was already reported
	entries   []entry // scratch space of all objects being read
}

// New returns a decoder for one message.
func New(o Options) *Decoder {
	if o.Schema == nil {
		o.Schema = &Schema{}
	}
	return &Decoder{Options: o}
}

// entry is one key of an object with what it stands for.
type entry struct {
	key   document.Node
	value document.Node
	raw   []byte     // the key's text
	info  *FieldInfo // nil when unknown
	dead  bool       // overridden by a later copy of the same key
	again bool       // a message whose field came before, in JSON or in the other spelling
}

// text of the key.
func (e entry) text() string { return string(e.raw) }

// Decode decodes the object at n into m; of several, which JSON may have, one after the other.
func (d *Decoder) Decode(n document.Node, m proto.Message, more ...document.Node) {
	d.AllowTypeKey = d.AllowTypeKey && envoyjson.Has(n, "@type")
	if cla, ok := m.(*endpointv3.ClusterLoadAssignment); ok && len(more) == 0 && d.mayShare(n) {
		d.decodeOnce(n, cla)
		return
	}
	d.decode(n, m, more...)
}

func (d *Decoder) decode(n document.Node, m proto.Message, more ...document.Node) {
	for i, n := range append([]document.Node{n}, more...) {
		before := d.out
		d.out = wireBuffer(n, m)
		d.jsonDepth = d.Location.Depth
		if v := envoyjson.ValueOf(n); v.Kind != envoyjson.Null {
			md := m.ProtoReflect().Descriptor()
			d.anyForm(v, classify(md.FullName()), md) // a layer of the runtime is a Struct
		}
		if i > 0 {
			d.out = overlay(before, d.out)
		}
	}
	// Everything on the wire was made for this descriptor; only a string that is not UTF-8 could be refused.
	if err := d.unmarshal(n, m); err != nil {
		d.hardProblem(diag.Problem{Rule: "value-type", Span: n.Span(), Message: ErrorText(err)})
	}
}

func (d *Decoder) unmarshal(n document.Node, m proto.Message) error {
	cla, isAssignment := m.(*endpointv3.ClusterLoadAssignment)
	switch {
	case !isAssignment || !d.ShareMetadata:
		return proto.Unmarshal(d.out, m)
	case d.mayShare(n) && len(d.Problems) == 0:
		return unmarshalVersion(n, d.out, cla)
	}
	return unmarshalWith(d.out, cla, sharedMetadata{}.unmarshalEndpoint)
}

// wireBuffer returns room for the wire form of an assignment, which takes under half of its text. A large buffer that
// grows as it is filled leaves several times its size as garbage.
func wireBuffer(n document.Node, m proto.Message) []byte {
	if _, ok := m.(*endpointv3.ClusterLoadAssignment); !ok || !n.IsValid() {
		return nil
	}
	start, end := n.Offsets()
	return make([]byte, 0, (end-start)/2)
}

// enter notes that a container begins; false when it is too deep to be read.
func (d *Decoder) enter(v envoyjson.Value) bool {
	d.jsonDepth++
	if d.jsonDepth <= jsonDepthLimit {
		return true
	}
	if !d.tooDeep {
		d.tooDeep = true
		d.Unreadable = true
		p := d.problem(v.Node, "nesting-too-deep", "the document is nested more than %d levels deep", jsonDepthLimit)
		p.Envoy = stage.JSON.Says(d.jsonText("JSON content was too deeply nested"))
		if d.Location.InAny { // the object of an Any is skipped over once before it is read
			at := strings.TrimSuffix(d.Location.Path, ".<any>")
			p.Envoy.Message = d.parseText(fmt.Sprintf("invalid JSON in %s @ %s: message google.protobuf.Any, near <pos>: JSON content was too deeply nested", d.Location.Root, at))
		}
		d.add(p)
	}
	return false
}

func (d *Decoder) leave() { d.jsonDepth-- }

// enterMessage notes that a message begins inside others.
func (d *Decoder) enterMessage(v envoyjson.Value) {
	d.wireDepth++
	if d.wireDepth > WireDepthLimit+1 && d.Location.InAny && !d.tooNested {
		d.tooNested = true
		p := d.problem(v.Node, "nesting-too-deep", "messages are nested more than %d levels deep", WireDepthLimit)
		p.Envoy = stage.Unpack.Says(UnpackErrorText)
		d.add(p)
	}
}

// nested writes a field that is a message: its tag, and its content with the length in front.
func (d *Decoder) nested(num protowire.Number, content func()) {
	d.out = protowire.AppendTag(d.out, num, protowire.BytesType)
	d.out = append(d.out, 0) // room for the length of a small message
	start := len(d.out)
	content()
	d.closeLength(start)
}

// closeLength writes the length of what was written since start into the byte before it, and makes room when one byte
// is not enough.
func (d *Decoder) closeLength(start int) {
	n := len(d.out) - start
	if n < 0x80 {
		d.out[start-1] = byte(n)
		return
	}
	extra := protowire.SizeVarint(uint64(n)) - 1 //nolint:gosec // a length
	d.out = append(d.out, make([]byte, extra)...)
	copy(d.out[start+extra:], d.out[start:start+n])
	protowire.AppendVarint(d.out[:start-1], uint64(n)) //nolint:gosec // a length
}

// object writes the fields of an object as those of a message.
func (d *Decoder) object(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	if v.Kind != envoyjson.Object {
		before := len(d.Problems)
		d.unexpected(v, "{")
		if len(d.Problems) > before {
			d.Problems[before].Hint = scalarHint(md, v.Text)
		}
		return
	}
	if d.enter(v) {
		d.enterMessage(v)
		d.fields(v, d.Schema.Lookup(md), plainFields)
		d.wireDepth--
	}
	d.leave()
}

// fields writes the fields of an object. In an Any the @type among them is passed over.
func (d *Decoder) fields(v envoyjson.Value, m *MessageInfo, mode fieldsMode) {
	base, start, twice := len(d.entries), len(d.out), false
	d.readEntries(v.Node.Target(), m.Fields)
	end := len(d.entries)
	var oneofs [8]*FieldInfo      // the member that was set, by index
	for i := base; i < end; i++ { // by index: reading a value may move the slice
		e := d.entries[i]
		switch {
		case e.value.Kind() == document.Invalid: // the last one
			d.broke(e.key)
		case e.dead, mode == anyFields && e.text() == "@type":
		case e.info == nil || e.info.Since > d.EnvoyVersion:
			if !(d.AllowTypeKey && len(d.frames) == 0 && e.text() == "@type") {
				d.unknownField(e, m.md)
			}
		case d.Skip != "" && len(d.frames) == d.SkipDepth && e.info.Descriptor.Name() == d.Skip:
			if envoyjson.ValueOf(e.value).Kind != envoyjson.Null { // null sets nothing
				d.Skipped = append(d.Skipped, e.value)
			}
		default:
			d.field(e, &oneofs)
			twice = twice || e.again
		}
	}
	d.entries = d.entries[:base]
	if twice {
		d.out = append(d.out[:start], d.replaced(d.out[start:], m)...)
	}
}

// fieldsMode tells where the fields of an object stand.
type fieldsMode uint8

const (
	plainFields fieldsMode = iota
	anyFields
)

// field reads one known field of a message.
func (d *Decoder) field(e entry, oneofs *[8]*FieldInfo) {
	if e.value.Tag() == envoyjson.IgnoreTag {
		d.add(d.problem(e.value, "ignore-tag-misplaced", "!ignore has no effect on a value: put it before the key %q to drop the entry", e.text()))
	}
	d.frames = append(d.frames, frame{key: e.key, info: e.info, index: -1})
	v := envoyjson.ValueOf(e.value)
	v.Node = e.value // point at an alias, not at what it names
	if v.Kind != envoyjson.Null && e.info.oneof > 0 && e.info.oneof <= len(oneofs) {
		set := &oneofs[e.info.oneof-1]
		if *set != nil {
			d.setTwice(e, *set)
		}
		*set = e.info
	}
	if e.info.IsDeprecated() && isSet(v, e.info.Descriptor) {
		d.deprecatedField(e)
	}
	switch {
	case v.Broken && d.stops(v):
	case v.Kind == envoyjson.Null && e.info.wkt != wktValue:
	case e.info.Descriptor.IsMap():
		d.mapField(v, e.info)
	case e.info.Descriptor.IsList():
		d.listField(v, e.info)
	default:
		d.singular(v, e.info)
	}
	d.frames = d.frames[:len(d.frames)-1]
}

// isSet reports whether a value makes its field present in the message. Envoy does not notice the others.
func isSet(v envoyjson.Value, fd protoreflect.FieldDescriptor) bool {
	switch {
	case v.Kind == envoyjson.Null:
		return false
	case fd.HasPresence(), v.Kind == envoyjson.Object:
		return true
	case v.Kind == envoyjson.Array:
		return v.Node.Target().First().IsValid()
	case fd.Enum() != nil && v.Kind == envoyjson.String:
		return v.Text != string(fd.Enum().Values().Get(0).Name())
	}
	return fd.IsList() || v.Text != fd.Default().String()
}

// setTwice reports a member of a oneof after another one or after itself, which the reader refuses even in the legacy
// mode that lets other fields be repeated (HasParsed of json/internal/parser_traits.h).
func (d *Decoder) setTwice(e entry, set *FieldInfo) {
	p := d.problem(e.key, "oneof-set-twice", "%q and %q cannot both be set", e.info.Descriptor.Name(), set.Descriptor.Name())
	if set == e.info {
		p.Message = fmt.Sprintf("%q belongs to a oneof and cannot be set twice", e.info.Descriptor.Name())
	}
	d.alreadySet(p, e.text())
}

// alreadySet adds the problem of a key whose oneof has a member, with Envoy's words for it.
func (d *Decoder) alreadySet(p diag.Problem, key string) {
	p.Envoy.Message = d.jsonText(fmt.Sprintf("'%s' has already been set (either directly or as part of a oneof)", key))
	d.hardProblem(p)
}

// singular writes one value of a field.
func (d *Decoder) singular(v envoyjson.Value, info *FieldInfo) {
	if info.Descriptor.Message() == nil {
		d.scalar(v, info.Descriptor)
		return
	}
	d.nested(info.Descriptor.Number(), func() { d.anyForm(v, info.wkt, info.Descriptor.Message()) })
}

// path is the canonical path of the value being read.
func (d *Decoder) path() diag.Path { return pathOf(d.frames) }

func pathOf(frames []frame) diag.Path {
	p := make(diag.Path, 0, 2*len(frames))
	for _, f := range frames {
		if f.info == nil {
			continue
		}
		p = append(p, diag.Step{Name: string(f.info.Descriptor.Name())})
		switch {
		case f.entry.IsValid():
			text, _ := envoyjson.KeyText(f.entry)
			p = append(p, diag.Step{Name: text, IsKey: true})
		case f.index >= 0:
			p = append(p, diag.Step{Index: f.index})
		}
	}
	return slices.Clip(p)
}

// within reads a value at one more step of the path.
func (d *Decoder) within(f frame, read func()) {
	d.frames = append(d.frames, f)
	read()
	d.frames = d.frames[:len(d.frames)-1]
}
