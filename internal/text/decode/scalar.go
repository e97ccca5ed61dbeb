package decode

import (
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// scalar writes a value of a field that is no message.
func (d *Decoder) scalar(v envoyjson.Value, fd protoreflect.FieldDescriptor) {
	switch fd.Kind() {
	case protoreflect.StringKind:
		if s, ok := d.stringValue(v); ok {
			d.out = protowire.AppendTag(d.out, fd.Number(), protowire.BytesType)
			d.out = protowire.AppendString(d.out, s)
		}
	case protoreflect.BytesKind:
		if b, ok := d.bytesValue(v); ok {
			d.out = protowire.AppendTag(d.out, fd.Number(), protowire.BytesType)
			d.out = protowire.AppendBytes(d.out, b)
		}
	case protoreflect.BoolKind:
		if b, ok := d.boolValue(v); ok {
			d.varint(fd, protowire.EncodeBool(b))
		}
	case protoreflect.EnumKind:
		if i, ok := d.enumValue(v, fd.Enum()); ok {
			d.varint(fd, uint64(int64(i))) //nolint:gosec // as the wire has negative enums
		}
	default:
		if kind := &numberKinds[fd.Kind()]; kind.encode == nil { // no message that edsctl models has such a field
			d.skipValue(v.Node)
		} else if l, ok := d.numberValue(v, kind); ok {
			d.out = kind.encode(protowire.AppendTag(d.out, fd.Number(), kind.wire), l)
		}
	}
}

// varint writes a field of wire type 0.
func (d *Decoder) varint(fd protoreflect.FieldDescriptor, x uint64) {
	d.out = protowire.AppendTag(d.out, fd.Number(), protowire.VarintType)
	d.out = protowire.AppendVarint(d.out, x)
}

// fieldName is the name of the field being read, as written, for messages.
func (d *Decoder) fieldName() string {
	if len(d.frames) == 0 {
		return "the value"
	}
	return fmt.Sprintf("%q", d.frames[len(d.frames)-1].written())
}

func (d *Decoder) stringValue(v envoyjson.Value) (string, bool) {
	if v.Kind == envoyjson.String {
		if v.Plain && v.Text != v.Raw { // a hexadecimal or octal number that is passed on in decimal
			p := d.problem(v.Node, "json-lenient", "Envoy reads %s as a number and uses the string %q", v.Raw, v.Text)
			p.Misread = true
			d.add(p)
		}
		if v.Broken {
			d.broke(v.Node)
			return "", false
		}
		return d.validText(v)
	}
	if v.Plain && (v.Kind == envoyjson.Bool || v.Kind == envoyjson.Number) {
		what := "a number"
		if v.Kind == envoyjson.Bool {
			what = "a boolean"
		}
		p := d.problem(v.Node, "yaml-scalar-type", "%s must be a string, but Envoy reads the unquoted %s as %s", d.fieldName(), v.Raw, what)
		p.Hint = fmt.Sprintf("put it in quotes: %q", v.Raw)
		p.Envoy.Message = d.jsonText(fmt.Sprintf(`unexpected character: '%s'; expected '"'`, v.FirstChar()))
		d.hardProblem(p)
		return "", false
	}
	d.unexpected(v, `"`)
	return "", false
}

func (d *Decoder) bytesValue(v envoyjson.Value) ([]byte, bool) {
	s, ok := d.stringValue(v)
	if !ok {
		return nil, false
	}
	s = strings.TrimRight(s, "=")
	b, err := base64.RawStdEncoding.DecodeString(strings.NewReplacer("-", "+", "_", "/").Replace(s))
	if err != nil {
		d.typeError(v.Node, d.fieldName()+" must be base64", "corrupt base64")
		return nil, false
	}
	return b, true
}

func (d *Decoder) boolValue(v envoyjson.Value) (val, ok bool) {
	mayBeBool := v.Kind == envoyjson.Bool || v.Kind == envoyjson.String || v.Kind == envoyjson.Invalid
	if v.Broken && mayBeBool {
		d.broke(v.Node)
		return false, false
	}

	switch v.Kind {
	case envoyjson.Bool:
		if v.Plain && !strings.EqualFold(v.Raw, v.Text) {
			p := d.problem(v.Node, "yaml-boolean", "%s is the boolean %s in Envoy, but a string in YAML 1.2", v.Raw, v.Text)
			suggest(&p, v.Text)
			d.add(p)
		}
		return v.Text == "true", true
	case envoyjson.String:
		v.Text, ok = d.validText(v)
		if !ok {
			return false, false
		}
		if val, ok = quotedBool(v.Text); ok {
			p := d.problem(v.Node, "json-lenient", "%s must be a boolean: Envoy reads the string %q as %t", d.fieldName(), v.Text, val)
			suggest(&p, fmt.Sprint(val))
			d.add(p)
			return val, true
		}
	}

	d.typeError(v.Node, fmt.Sprintf("%s must be true or false", d.fieldName()), "expected 'true' or 'false'")
	return false, false
}

// quotedBool reads a string that Envoy accepts in place of a boolean.
func quotedBool(text string) (val, ok bool) {
	switch strings.ToLower(text) {
	case "true", "t", "yes", "y", "1":
		return true, true
	case "false", "f", "no", "n", "0":
		return false, true
	}
	return false, false
}

// plainNumber is the text in JSON of a plain YAML scalar that is a number, of those that Envoy takes for a string.
func plainNumber(v envoyjson.Value) (text string, ok bool) {
	if v.Kind != envoyjson.String || !v.Plain {
		return "", false
	}
	looksNumeric := v.Raw != "" && strings.Trim(v.Raw, "+-.0123456789eExXabcdfABCDF") == ""
	if !looksNumeric || v.Node.ResolvedTag() != "?" {
		return "", false
	}

	if i, ok := envoyjson.ParseYAMLInt(v.Raw); ok {
		return strconv.FormatInt(i, 10), true
	}
	if strings.ContainsAny(v.Raw, "xX") || strings.Trim(v.Raw, "+-.0123456789eE") != "" {
		return "", false // Go knows hexadecimal fractions
	}
	f, err := strconv.ParseFloat(v.Raw, 64)
	if err != nil {
		return "", false
	}
	return strconv.FormatFloat(f, 'g', -1, 64), true
}
