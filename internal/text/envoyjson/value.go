package envoyjson

import (
	"strconv"
	"strings"
	"unicode/utf8"
	"unsafe"

	"github.com/edsctl/edsctl/internal/text/document"
)

// Kind is what a node becomes when Envoy turns the text into JSON.
type Kind uint8

const (
	Null Kind = iota
	Bool
	Number
	String
	Object
	Array
	Invalid // where no value begins, in JSON that is broken
)

// Value is a node as Envoy's proto JSON reader sees it.
type Value struct {
	Node   document.Node // target of an alias
	Kind   Kind
	Text   string // of a bool "true" or "false", of a number its JSON text, of a string its value
	Plain  bool   // an unquoted YAML scalar
	Broken bool   // JSON that cannot be read; kind is that of its first character, and text that character
	Raw    string // a plain YAML scalar as written
}

// FirstChar is the character with which the value begins in JSON: protobuf's reader names it in its complaints.
func (v Value) FirstChar() string {
	switch v.Kind {
	case Null:
		return "n"
	case String:
		singleQuotedJSON := v.Node.Target().Style() == document.SingleQuoted && v.Node.Document().Format == document.JSON
		strayQuote := v.Broken && v.Text == "'"
		if singleQuotedJSON || strayQuote {
			return "'"
		}
		return `"`
	case Object:
		return "{"
	case Array:
		return "["
	case Invalid:
		return v.Text
	default:
		return v.Text[:1]
	}
}

// ValueOf interprets a node as Envoy does: YAML through yaml-cpp's conversions (source/common/protobuf/yaml_utility.cc,
// parseYamlNode), JSON as it stands.
func ValueOf(n document.Node) Value {
	n = n.Target()
	switch n.Kind() {
	case document.Mapping:
		return Value{Node: n, Kind: Object}
	case document.Sequence:
		return Value{Node: n, Kind: Array}
	case document.Scalar:
	case document.Broken:
		return brokenValueOf(n)
	default:
		return Value{Node: n, Kind: Null}
	}
	b := n.TextBytes()
	text := unsafe.String(unsafe.SliceData(b), len(b)) // the source outlives the decoder and is never changed
	if n.Document().Format == document.JSON {
		return lookJSON(n, text)
	}
	return lookYAML(n, text)
}

func lookJSON(n document.Node, text string) Value {
	if n.Style() != document.Plain {
		return Value{Node: n, Kind: String, Text: text}
	}
	switch text {
	case "null":
		return Value{Node: n, Kind: Null}
	case "true", "false":
		return Value{Node: n, Kind: Bool, Text: text}
	}
	return Value{Node: n, Kind: Number, Text: text}
}

// lookYAML follows yaml-cpp: a scalar that is not plain has the tag "!" unless another is written, and stays a string;
// any other tag changes nothing, so that `!!str 1` is a number.
func lookYAML(n document.Node, text string) Value {
	plain := n.Style() == document.Plain
	tag := n.ResolvedTag()
	if tag == "!" {
		return Value{Node: n, Kind: String, Text: text}
	}
	if plain && tag == "?" && isYAMLNull(text) {
		return Value{Node: n, Kind: Null, Plain: true, Raw: text}
	}
	v := Value{Node: n, Kind: String, Text: text, Plain: plain, Raw: text}
	if text == "" {
		return v
	}
	switch text[0] {
	case '+', '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9':
		if i, ok := ParseYAMLInt(text); ok {
			v.Text = strconv.FormatInt(i, 10)
			if int64(int32(i)) == i { // larger ones are passed on as strings
				v.Kind = Number
			}
		}
	case 'y', 'Y', 'n', 'N', 't', 'T', 'f', 'F', 'o', 'O':
		if b, ok := yamlBool(text); ok {
			v.Kind, v.Text = Bool, strconv.FormatBool(b)
		}
	}
	return v
}

func isYAMLNull(s string) bool {
	return s == "" || s == "~" || s == "null" || s == "Null" || s == "NULL"
}

// yamlBool is yaml-cpp's conversion to bool: the words in lower, UPPER or Capitalised case.
func yamlBool(s string) (val, ok bool) {
	lower := strings.ToLower(s)
	switch lower {
	case "y", "yes", "true", "on":
		val = true
	case "n", "no", "false", "off":
	default:
		return false, false
	}

	if s == lower || s == strings.ToUpper(s) {
		return val, true
	}
	isCapitalised := s[:1] == strings.ToUpper(s[:1]) && s[1:] == lower[1:]
	return val, isCapitalised
}

// ParseYAMLInt is yaml-cpp's conversion to int64: a C++ stream with the base taken from the prefix, which must be used up.
func ParseYAMLInt(s string) (int64, bool) {
	digits, neg := s, false
	if strings.HasPrefix(s, "+") || strings.HasPrefix(s, "-") {
		neg, digits = digits[0] == '-', digits[1:]
	}

	base := 10
	switch {
	case strings.HasPrefix(digits, "0x"), strings.HasPrefix(digits, "0X"):
		base, digits = 16, digits[2:]
	case len(digits) > 1 && digits[0] == '0':
		base, digits = 8, digits[1:]
	}
	if digits == "" || digits[0] == '+' || digits[0] == '-' {
		return 0, false
	}
	if strings.Contains(digits, ".") { // an IP address, for which ParseUint would allocate an error
		return 0, false
	}

	limit := uint64(1<<63 - 1)
	if neg {
		limit = 1 << 63
	}
	u, err := strconv.ParseUint(digits, base, 64)
	if err != nil || u > limit {
		return 0, false
	}
	if neg {
		return -int64(u), true //nolint:gosec // 1<<63 wraps to the smallest int64, as it should
	}
	return int64(u), true
}

// KeyText is the text of a mapping's key as yaml-cpp converts it to a string; ok is false for a collection.
func KeyText(k document.Node) (text string, ok bool) {
	b, ok := KeyBytes(k)
	return string(b), ok
}

// KeyBytes is keyText without a copy; the bytes must not be changed.
func KeyBytes(k document.Node) (text []byte, ok bool) {
	k = k.Target()
	if k.Kind() != document.Scalar {
		return nil, k.Kind() == document.Invalid
	}

	text = k.TextBytes()
	mayBeNull := len(text) <= 1 || len(text) == len("null")
	if !mayBeNull {
		return text, true
	}

	isPlainYAML := k.Document().Format == document.YAML && k.Style() == document.Plain
	if isPlainYAML && isYAMLNull(string(text)) && k.ResolvedTag() == "?" {
		return nullKey, true
	}
	return text, true
}

// nullKey is what yaml-cpp makes of a null as a key.
var nullKey = []byte("null")

// brokenValueOf is the value of a node that could not be read, by its first character as protobuf's lexer peeks at it.
func brokenValueOf(n document.Node) Value {
	v := Value{Node: n, Kind: Invalid, Broken: true}
	start, _ := n.Offsets()
	rest := n.Document().Source()[start:]
	if len(rest) == 0 {
		return v
	}
	v.Text = string(utf8.RuneError)
	if rest[0] < utf8.RuneSelf {
		v.Text = string(rune(rest[0]))
	}
	switch c := rest[0]; {
	case n.Style() == document.Block:
	case c == '{':
		v.Kind = Object
	case c == '[':
		v.Kind = Array
	case c == '"', c == '\'':
		v.Kind = String
	case c == 't', c == 'f':
		v.Kind = Bool
	case c == 'n':
		v.Kind = Null
	case c == '-', c >= '0' && c <= '9':
		v.Kind = Number
	}
	return v
}
