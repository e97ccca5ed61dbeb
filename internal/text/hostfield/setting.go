package hostfield

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Setting is a field with the value that a user gave it.
type Setting struct {
	Field
	Text    string             // as the user wrote it
	Value   protoreflect.Value // of a field of the API
	Removes bool

	exact *structpb.Value // of a label that was given as JSON
}

// ParseSetting reads FIELD=VALUE, FIELD:=JSON or FIELD=none.
func ParseSetting(text string, owner Owner) (Setting, error) {
	name, value, ok := strings.Cut(text, "=")
	if !ok {
		return Setting{}, fmt.Errorf("%q must have the form FIELD=VALUE or FIELD:=JSON", text)
	}
	name, isJSON := strings.CutSuffix(name, ":")
	field, err := Parse(name, owner)
	switch {
	case err != nil:
		return Setting{}, err
	case isJSON:
		return field.WithJSON(value)
	case value == "none":
		return Setting{Field: field, Removes: true}, nil
	}
	return field.WithText(value)
}

// WithText returns the setting for plain text. The type of a label stays open until it is written.
func (f Field) WithText(text string) (s Setting, err error) {
	s = Setting{Field: f, Text: text}
	if !f.IsLabel() {
		s.Value, err = f.parseValue(text)
	}
	return s, err
}

// WithJSON returns the setting for an exact value.
func (f Field) WithJSON(text string) (Setting, error) {
	value := &structpb.Value{}
	if err := value.UnmarshalJSON([]byte(text)); err != nil {
		return Setting{}, hint.With(fmt.Errorf("the value of %s is not valid JSON", f.Name), "a string needs double quotes, inside the shell's single ones")
	}
	if f.IsLabel() {
		return Setting{Field: f, Text: text, exact: value}, nil
	}
	if quoted, ok := value.AsInterface().(string); ok {
		return f.WithText(quoted)
	}
	if scalar := f.scalar(); scalar != nil && scalar.Kind() == protoreflect.StringKind {
		return Setting{}, fmt.Errorf("the value of %s must be a JSON string", f.Name)
	}
	return f.WithText(text)
}

// CheckDistinct refuses settings that give one field twice, in whichever spellings.
func CheckDistinct(settings []Setting) error {
	isGiven := map[string]bool{}
	for _, s := range settings {
		if isGiven[s.Name] {
			return fmt.Errorf("the field %q is given twice", s.Name)
		}
		isGiven[s.Name] = true
	}
	return nil
}

// keyInValue matches a KEY= within a value, but not the padding that ends base64.
var keyInValue = lazy.Regexp(`[,;\s]([A-Za-z_][\w./-]*)\s*:?=|([A-Za-z_][\w./-]*):?=[^=]`)

// CheckSingle refuses a typed value of an envoy.lb label that seems to hold a second label.
func (s Setting) CheckSingle() error {
	found := keyInValue().FindStringSubmatch(s.Text)
	if found == nil || s.Label.Namespace != SubsetNamespace || s.exact != nil {
		return nil
	}

	key := cmp.Or(found[1], found[2])
	if redact.IsSecretHeader(s.Label.Key) { // the key is a part of its value
		key = "KEY"
	}
	return hint.With(fmt.Errorf("the value of %s seems to hold a second label", s.Name),
		"to set two labels, put a comma between them, and write "+IntendedLabel(key).Field().Name+" for the second",
		`to keep it as one value, write it as a JSON string after ":="`)
}

// NeedsJSON reports whether an exact value is a number that YAML cannot give Envoy.
func (s Setting) NeedsJSON() bool { return needsJSON(s.exact) }

// needsJSON reports whether a value is a number other than a 32-bit integer. In YAML, Envoy reads those as strings.
func needsJSON(value *structpb.Value) bool {
	number := value.GetNumberValue()
	return number != math.Trunc(number) || number < math.MinInt32 || number > math.MaxInt32
}

func (f Field) scalar() protoreflect.FieldDescriptor { return scalarOf(f.path[len(f.path)-1]) }

// Choices returns the values of a boolean or an enum, and nil for any other field.
func (f Field) Choices() (names []string) {
	switch {
	case f.IsLabel() || f.scalar() == nil:
	case f.scalar().Kind() == protoreflect.BoolKind:
		names = []string{"true", "false"}
	case f.scalar().Kind() == protoreflect.EnumKind:
		values := f.scalar().Enum().Values()
		for i := range values.Len() {
			names = append(names, string(values.Get(i).Name()))
		}
	}
	return names
}

func (f Field) parseValue(text string) (none protoreflect.Value, _ error) {
	scalar := f.scalar()
	if scalar == nil {
		return none, hint.Errorf("%s is a message; set the fields in it one by one", f.Name)
	}
	switch scalar.Kind() {
	case protoreflect.StringKind:
		return protoreflect.ValueOfString(text), nil
	case protoreflect.Uint32Kind:
		n, err := ParseNumber(f.Name, text)
		return protoreflect.ValueOfUint32(n), err
	case protoreflect.BoolKind:
		if b, ok := parseBool(text); ok {
			return protoreflect.ValueOfBool(b), nil
		}
		return none, fmt.Errorf("%s %q must be true or false", f.Name, text)
	case protoreflect.EnumKind:
		if value := scalar.Enum().Values().ByName(protoreflect.Name(strings.ToUpper(text))); value != nil {
			return protoreflect.ValueOfEnum(value.Number()), nil
		}
		suggestion := ""
		if nearest, ok := diag.Nearest(strings.ToUpper(text), f.Choices()); ok {
			suggestion = fmt.Sprintf(" (did you mean %q?)", nearest)
		}
		what := strings.ReplaceAll(string(scalar.Name()), "_", " ")
		return none, hint.Errorf("unknown %s %q%s; must be one of %s", what, text, suggestion, strings.Join(f.Choices(), ", "))
	}
	return none, hint.Errorf("cannot set %s, whose type is %s; use an editor", f.Name, scalar.Kind())
}

// ParseNumber reads the value of a uint32 field. A weight must not be 0.
func ParseNumber(name, text string) (uint32, error) {
	var lowest uint64
	if strings.HasSuffix(name, Weight) {
		lowest = 1
	}
	n, err := strconv.ParseUint(text, 10, 32)
	if err == nil && n >= lowest {
		return uint32(n), nil
	}
	invalid := fmt.Errorf("%s %q must be a whole number from %d to 4294967295", name, text, lowest)
	if err == nil {
		invalid = hint.With(invalid, "to send endpoints no traffic, use drain or remove")
	}
	return 0, invalid
}

// parseBool ignores case, because spreadsheets write TRUE.
func parseBool(text string) (value, ok bool) {
	value = strings.EqualFold(text, "true")
	return value, value || strings.EqualFold(text, "false")
}

// Write changes a host or a group. A removal also removes the messages that it leaves empty, and so does a default value,
// which a message cannot tell from an absent one.
func (s Setting) Write(m Message, around Surroundings) {
	switch {
	case !s.IsLabel():
		s.writeAt(m.ProtoReflect(), s.path)
	case s.Removes:
		s.Label.Remove(m)
	case s.exact != nil:
		s.Label.Set(m, s.exact)
	default:
		s.Label.Set(m, around.typed(s.Label, s.Text))
	}
}

func (s Setting) writeAt(m protoreflect.Message, path []protoreflect.FieldDescriptor) {
	switch field := path[0]; {
	case s.Removes && !m.Has(field): // Mutable would replace another member of its oneof
	case len(path) > 1:
		inner := m.Mutable(field).Message()
		s.writeAt(inner, path[1:])
		if proto.Size(inner.Interface()) == 0 {
			m.Clear(field)
		}
	case s.Removes:
		m.Clear(field)
	case field.Message() != nil:
		m.Mutable(field).Message().Set(s.scalar(), s.Value)
	default:
		m.Set(field, s.Value)
	}
}

// Describe returns the value that a host or a group has, for a message. It shows the type, and is "none" if there is no value.
func (f Field) Describe(m Message) string {
	if f.IsLabel() {
		return describeLabel(f.Label.In(m))
	}
	value := protoreflect.ValueOfMessage(m.ProtoReflect())
	for _, field := range f.path {
		if !value.Message().Has(field) {
			return "none"
		}
		value = value.Message().Get(field)
	}
	scalar := f.scalar()
	if scalar == nil {
		return "{...}"
	}
	if wrapper, ok := value.Interface().(protoreflect.Message); ok {
		value = wrapper.Get(scalar)
	}
	switch scalar.Kind() {
	case protoreflect.StringKind:
		return strconv.Quote(value.String())
	case protoreflect.EnumKind:
		if named := scalar.Enum().Values().ByNumber(value.Enum()); named != nil {
			return string(named.Name())
		}
	}
	return value.String()
}

func describeLabel(value *structpb.Value) string {
	switch {
	case value == nil:
		return "none"
	case value.GetStructValue() != nil: // its keys may hold secrets
		return "{...}"
	}
	text, _ := json.Marshal(value.AsInterface()) // which returns only what JSON can hold
	return string(text)
}
