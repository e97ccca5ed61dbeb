package decode

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// maxDurationSeconds is the range of a Duration in proto JSON, ten thousand years.
const maxDurationSeconds = 315576000000

// jsonForm is how proto JSON writes a well-known type.
type jsonForm struct {
	read func(*Decoder, envoyjson.Value, protoreflect.MessageDescriptor)
	// These say which values read is given. Otherwise an object holds the message's fields, and null is an empty message.
	object, null bool
}

// form is a method because a table in a variable would be an initialization cycle: the readers call anyForm.
func (w wellKnown) form() jsonForm {
	return [...]jsonForm{
		wktAny:       {read: (*Decoder).anyMessage, object: true, null: true},
		wktStruct:    {read: (*Decoder).structMessage, object: true, null: true},
		wktValue:     {read: (*Decoder).valueMessage, object: true, null: true},
		wktFieldMask: {read: (*Decoder).fieldMask, null: true},
		wktList:      {read: (*Decoder).listMessage},
		wktDuration:  {read: (*Decoder).duration},
		wktTimestamp: {read: (*Decoder).timestamp},
		wktWrapper:   {read: (*Decoder).wrapper},
	}[w]
}

// anyForm writes the content of a message in whatever form proto JSON gives it.
func (d *Decoder) anyForm(v envoyjson.Value, wkt wellKnown, md protoreflect.MessageDescriptor) {
	if wkt == notWellKnown {
		d.object(v, md)
		return
	}
	switch form := wkt.form(); {
	case v.Kind == envoyjson.Null && !form.null: // the "value" in an Any; elsewhere null does not come here
	case v.Kind == envoyjson.Object && !form.object:
		p := d.problem(v.Node, "json-lenient", "%s is written as a message: Envoy accepts this, but other proto JSON parsers do not", d.fieldName())
		if wkt == wktWrapper {
			p.Hint = d.wrapperHint(v)
		}
		d.add(p)
		d.object(v, md)
	default:
		form.read(d, v, md)
	}
}

func (d *Decoder) wrapper(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	d.wireDepth++
	d.scalar(v, md.Fields().ByNumber(1))
	d.wireDepth--
}

func (d *Decoder) wrapperHint(v envoyjson.Value) string {
	for k := v.Node.Target().First(); k.IsValid(); k = k.Next().Next() {
		if text, ok := envoyjson.KeyText(k); ok && text == "value" {
			if inner := envoyjson.ValueOf(k.Next()); inner.Kind == envoyjson.Number || inner.Kind == envoyjson.Bool || inner.Kind == envoyjson.String {
				return fmt.Sprintf("write %s: %s", d.frames[len(d.frames)-1].written(), inner.Text)
			}
		}
	}
	return ""
}

// duration reads seconds with up to nine decimals and the letter s.
func (d *Decoder) duration(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	if v.Kind != envoyjson.String {
		p := d.problem(v.Node, "value-type", "%s must be a duration in seconds, such as \"30s\"", d.fieldName())
		if v.Kind == envoyjson.Number {
			suggest(&p, v.Text+"s")
		}
		p.Envoy.Message = d.jsonText(fmt.Sprintf(`unexpected character: '%s'; expected '"'`, v.FirstChar()))
		d.hardProblem(p)
		return
	}
	text, ok := d.stringValue(v)
	if !ok {
		return
	}
	v.Text = text
	secs, nanos, cause := parseDuration(v.Text)
	if cause != "" {
		d.typeError(v.Node, fmt.Sprintf("%s must be a duration in seconds, such as \"30s\" or \"0.5s\", not %q", d.fieldName(), v.Text), cause)
		if meant, err := ParseDuration(v.Text); err == nil {
			suggest(&d.Problems[len(d.Problems)-1], canonical.Duration(meant))
		}
		return
	}
	d.secondsAndNanos(md, secs, nanos)
}

// secondsAndNanos writes the fields of a Duration or a Timestamp, zeros too: they replace what an earlier copy said.
func (d *Decoder) secondsAndNanos(md protoreflect.MessageDescriptor, secs int64, nanos int32) {
	d.varint(md.Fields().ByNumber(1), uint64(secs))         //nolint:gosec // as the wire has negative numbers
	d.varint(md.Fields().ByNumber(2), uint64(int64(nanos))) //nolint:gosec // as the wire has negative numbers
}

// step reads through one of the steps that protobuf puts into its paths for a Struct, a list or an Any.
func (d *Decoder) step(name, typ string, read func()) {
	d.within(frame{name: name, typ: "message " + typ, index: -1}, read)
}

func (d *Decoder) structMessage(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	fields := d.Schema.Lookup(md).Fields["fields"]
	d.wireDepth++
	d.step("<struct>", "google.protobuf.Struct.FieldsEntry", func() {
		if v.Kind != envoyjson.Null {
			d.mapField(v, fields)
		}
	})
	d.wireDepth--
}

func (d *Decoder) listMessage(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	if v.Kind != envoyjson.Array {
		d.unexpected(v, "[")
		return
	}
	values := d.Schema.Lookup(md).Fields["values"]
	d.wireDepth++
	d.step("<list>", "google.protobuf.Value", func() { d.elements(v, values) })
	d.wireDepth--
}

func (d *Decoder) valueMessage(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	fields := md.Fields()
	d.enterMessage(v)
	if text, ok := plainNumber(v); ok {
		d.NumberAsText = true
		if d.StructNumbers {
			v.Kind, v.Text = envoyjson.Number, text
		}
	}

	switch v.Kind {
	case envoyjson.Invalid:
		d.broke(v.Node)
	case envoyjson.Null:
		d.varint(fields.ByNumber(1), 0)
	case envoyjson.Number, envoyjson.Bool:
		if v.Broken {
			d.brokenOfValue(v)
			break
		}
		if v.Kind == envoyjson.Bool {
			d.varint(fields.ByNumber(4), protowire.EncodeBool(v.Text == "true"))
			break
		}
		f, _ := ParseDouble(v.Text)
		d.out = protowire.AppendTag(d.out, 2, protowire.Fixed64Type)
		d.out = protowire.AppendFixed64(d.out, math.Float64bits(f))
	case envoyjson.String:
		d.stringOfValue(v)
	case envoyjson.Object:
		d.nested(5, func() {
			d.step("struct_value", "google.protobuf.Struct", func() { d.structMessage(v, fields.ByNumber(5).Message()) })
		})
	case envoyjson.Array:
		d.nested(6, func() {
			d.step("list_value", "google.protobuf.ListValue", func() { d.listMessage(v, fields.ByNumber(6).Message()) })
		})
	}
	d.wireDepth--
}

// anyMessage writes an Any: its value where the type is linked, the type alone otherwise.
func (d *Decoder) anyMessage(v envoyjson.Value, _ protoreflect.MessageDescriptor) {
	if v.Kind != envoyjson.Object {
		d.unexpected(v, "{")
		return
	}
	if d.SyntaxError != "" && endsBroken(v.Node) {
		d.broke(v.Node) // it is passed over before it is read
		return
	}

	url, at, ok := envoyjson.TypeURL(v.Node)
	if !ok {
		d.untypedAny(v, at)
		return
	}
	if !d.checkCustomType(url, at) && !d.CheckTypeURL(url, at) {
		return
	}

	d.out = protowire.AppendTag(d.out, 1, protowire.BytesType)
	d.out = protowire.AppendString(d.out, url)
	mt, err := envoyapi.Types.FindMessageByURL(url)
	if err != nil || strings.HasPrefix(string(mt.Descriptor().FullName()), "envoy.api.v2.") {
		d.unlinkedAny(v, url, at)
		return
	}

	md := mt.Descriptor()
	before, wasHard := len(d.Problems), d.Unreadable
	d.nested(2, func() { d.step("<any>", string(md.FullName()), func() { d.anyValue(v, md) }) })
	if d.AssignmentsOnly && isUnrelatedExtension(string(md.FullName())) {
		kept := slices.DeleteFunc(d.Problems[before:], func(p diag.Problem) bool { return !IsUnknownType(p) })
		d.Problems, d.Unreadable = d.Problems[:before+len(kept)], wasHard || HasFatal(kept)
	}
}

// untypedAny reports an Any without a usable @type, unless it is empty. at is the value of that key, if there is one.
func (d *Decoder) untypedAny(v envoyjson.Value, at document.Node) {
	if at.IsValid() {
		bad := envoyjson.ValueOf(at)
		bad.Node = at
		d.unexpected(bad, `"`)
		return
	}
	if v.Node.Target().First().IsValid() {
		p := d.problem(v.Node, "any-type-missing", "%s needs an \"@type\"", d.fieldName())
		p.Envoy.Message = d.jsonText("in legacy mode, missing @type in Any is only allowed for an empty object")
		d.hardProblem(p)
	}
}

// unlinkedAny skips the fields of a contrib type, or of an unknown one that is already reported.
func (d *Decoder) unlinkedAny(v envoyjson.Value, url string, at document.Node) {
	if name := envoyapi.MessageName(url); !d.AssignmentsOnly && envoyapi.IsContrib(name, d.EnvoyVersion) {
		d.add(d.problem(at, "contrib-type", "type %q needs the contrib build of Envoy, so its fields are not checked", name))
	}
	if d.Digester != nil {
		d.nested(2, func() {
			d.out = protowire.AppendTag(d.out, protowire.MaxValidNumber, protowire.BytesType)
			d.out = protowire.AppendString(d.out, d.Digester.Digest(v.Node))
		})
	}

	d.skipValue(v.Node)
	d.step("<any>", "", func() { d.typesTwice(v.Node) })
}

// isUnrelatedExtension reports whether a message configures an extension that the checks of assignments do not read.
func isUnrelatedExtension(name string) bool {
	extension, ok := strings.CutPrefix(name, "envoy.extensions.")
	category, _, _ := strings.Cut(extension, ".")
	isRead := category == "clusters" || category == "load_balancing_policies" || name == envoyapi.HTTPOptionsName
	return ok && !isRead
}

func IsUnknownType(p diag.Problem) bool { return p.Rule == "any-type-unknown" || p.Rule == "v2-type" }

// anyValue writes what stands in an Any beside its @type: the fields of the message, or "value" for well-known types.
func (d *Decoder) anyValue(v envoyjson.Value, md protoreflect.MessageDescriptor) {
	if !d.enter(v) {
		d.leave()
		return
	}
	defer d.leave()

	outer := d.wireDepth
	d.wireDepth = 0 // its bytes are not read with the message around it
	defer func() { d.wireDepth = outer }()

	wkt := classify(md.FullName())
	if wkt == notWellKnown {
		d.fields(v, d.Schema.Lookup(md), anyFields)
		return
	}

	base := len(d.entries)
	d.readEntries(v.Node.Target(), nil)
	end := len(d.entries)
	for i := base; i < end; i++ {
		e := d.entries[i]
		switch {
		case e.dead || e.text() == "@type":
		case e.text() == "value":
			inner := envoyjson.ValueOf(e.value)
			inner.Node = e.value
			d.anyForm(inner, wkt, md)
		default:
			d.typeError(e.key, fmt.Sprintf("%q does not belong in an Any of type %s: write its content under \"value\"", e.text(), md.FullName()),
				"fields in a well-known-typed Any must be @type or value")
		}
	}
	d.entries = d.entries[:base]
}

// CheckTypeURL reports a type URL that Envoy refuses wherever it stands.
func (d *Decoder) CheckTypeURL(url string, at document.Node) bool {
	slash := strings.LastIndexByte(url, '/')
	if slash <= 0 {
		p := d.problem(at, "any-type-missing", "@type %q needs a host and a slash before the type, as in \"type.googleapis.com/%s\"", url, url)
		p.Envoy.Message = d.parseText("@type must contain at least one / and a nonempty host; got: " + url)
		d.hardProblem(p)
		return false
	}
	name := url[slash+1:]
	if reason := envoyapi.UnknownTypeReason(name, d.EnvoyVersion); reason != "" {
		p := d.problem(at, "any-type-unknown", "%s: Envoy cannot load the file", reason)
		p.Envoy = stage.JSON.Says(d.missingTypeText(url))
		p.RemovedAPI = envoyapi.IsRemovedType(name)
		switch {
		case strings.HasPrefix(name, envoyapi.PolicyPackage): // gRPC may have it
			p.Rule, p.Message = "lb-policy-unknown", reason+", so it cannot read the file"
			d.add(p)
			return true
		case envoyapi.IsOldAssignment(name):
			p.Rule = "v2-type"
		default:
			if near := envoyapi.NearestType(name); near != "" {
				p.Hint = fmt.Sprintf("did you mean `%s%s`?", envoyapi.URLPrefix, near)
			}
		}
		d.hardProblem(p)
	}
	return true
}

func isDeprecatedEnum(ev protoreflect.EnumValueDescriptor) bool {
	o, ok := ev.Options().(*descriptorpb.EnumValueOptions)
	return ok && o.GetDeprecated()
}

// TypeURLProblems adds to a finding about an old type URL the one that took its place.
func (d *Decoder) TypeURLProblems(url string) []diag.Problem {
	for i := range d.Problems {
		d.Problems[i].Path = nil
		if d.Problems[i].Rule == "v2-type" {
			d.Problems[i].Message = fmt.Sprintf("type %q belongs to an API that was removed in Envoy 1.18", url)
			d.Problems[i].Hint = fmt.Sprintf("write %q", envoyapi.AssignmentURL(envoyapi.V3))
		}
	}
	return d.Problems
}
