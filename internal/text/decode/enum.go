package decode

import (
	"fmt"
	"math"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// enumValue reads an enum by name in any case, or by number.
func (d *Decoder) enumValue(v envoyjson.Value, ed protoreflect.EnumDescriptor) (protoreflect.EnumNumber, bool) {
	if v.Broken && d.brokenNumber(v) {
		return 0, false
	}
	switch v.Kind {
	case envoyjson.String:
		var ok bool
		if v.Text, ok = d.validText(v); !ok {
			return 0, false
		}
		n, known := d.enumByName(v, ed)
		if !known {
			d.unknownEnum(v, ed)
		}
		if known {
			d.deprecatedEnum(v.Node, ed, n)
		}
		return n, true // an unknown name becomes 0
	case envoyjson.Number:
		l, ok := d.numberValue(v, &numberKinds[protoreflect.Int32Kind])
		return protoreflect.EnumNumber(l.whole.bits()), ok //nolint:gosec // bounded above
	}
	d.typeError(v.Node, fmt.Sprintf("%s must be one of %s", d.fieldName(), enumNames(ed)), "expected number or string")
	return 0, false
}

func (d *Decoder) enumByName(v envoyjson.Value, ed protoreflect.EnumDescriptor) (protoreflect.EnumNumber, bool) {
	if ev := ed.Values().ByName(protoreflect.Name(v.Text)); ev != nil {
		return ev.Number(), true
	}
	for i := range ed.Values().Len() {
		ev := ed.Values().Get(i)
		if strings.EqualFold(string(ev.Name()), v.Text) {
			p := d.problem(v.Node, "enum-case", "%q is %s in proto JSON: Envoy ignores letter case, but strict parsers do not", v.Text, ev.Name())
			suggest(&p, string(ev.Name()))
			d.add(p)
			return ev.Number(), true
		}
	}
	if n, err := atoi(strings.TrimSpace(v.Text)); err == nil && n.abs <= math.MaxInt32 {
		i := protoreflect.EnumNumber(n.abs) //nolint:gosec // bounded
		if n.neg {
			i = -i
		}
		return i, true
	}
	return 0, false
}

func (d *Decoder) unknownEnum(v envoyjson.Value, ed protoreflect.EnumDescriptor) {
	p := d.problem(v.Node, "enum-name-unknown", "%s has no value %q: it must be one of %s", d.fieldName(), v.Text, enumNames(ed))
	names := make([]string, ed.Values().Len())
	for i := range names {
		names[i] = string(ed.Values().Get(i).Name())
	}
	if near := nearest(v.Text, names); near != "" {
		p.Hint = fmt.Sprintf("did you mean `%s`?", near)
	}
	p.Envoy = stage.UnknownName.Says(d.Location.UnknownFieldText(fmt.Sprintf("unknown enum value: '%s'", v.Text)))
	d.add(p)
}

// deprecatedEnum reports a value of an enum that Envoy warns about.
func (d *Decoder) deprecatedEnum(n document.Node, ed protoreflect.EnumDescriptor, number protoreflect.EnumNumber) {
	ev := ed.Values().ByNumber(number)
	if ev == nil || !isDeprecatedEnum(ev) {
		return
	}
	fd := d.frames[len(d.frames)-1].info.Descriptor
	p := d.problem(n, "deprecated-field", "the value %s of %s is deprecated", ev.Name(), d.fieldName())
	file := ed.ParentFile().Path()
	p.Envoy = stage.UnknownField.Says(fmt.Sprintf("Deprecated field: type %s Using deprecated value %s for enum '%s' from file %s. This enum value will be removed from Envoy soon.",
		fd.ContainingMessage().FullName(), ev.Name(), fd.FullName(), file[strings.LastIndexByte(file, '/')+1:]))
	d.add(p)
}

func enumNames(ed protoreflect.EnumDescriptor) string {
	names := make([]string, 0, ed.Values().Len())
	for i := range ed.Values().Len() {
		names = append(names, string(ed.Values().Get(i).Name()))
	}
	return strings.Join(names, ", ")
}
