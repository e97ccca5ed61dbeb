// Package literal holds values in protobuf's JSON form with their keys in order, ready to be written as YAML or JSON.
package literal

import (
	"slices"
	"strconv"
	"strings"
)

// Value is a scalar, a mapping or a list.
type Value struct {
	Kind  Kind
	Text  string   // of a scalar
	Keys  []string // of a mapping; field names are in snake_case
	Items []*Value // the values of a mapping, or the items of a list
	// Verbatim marks a mapping whose keys are user data and must not be respelled, or a bare scalar of such data,
	// which quotes would turn into a string.
	Verbatim bool
}

// Kind determines how a Value is written.
type Kind uint8

// The kinds of values.
const (
	KindBare Kind = iota
	KindEnum
	KindString
	KindMap
	KindList
)

// Bare returns a scalar that needs no quotes: a number, a boolean or null.
func Bare(text string) *Value { return &Value{Text: text} }

// Uint returns a number.
func Uint(n uint32) *Value { return Bare(strconv.FormatUint(uint64(n), 10)) }

// Enum returns the name of an enum value, which is quoted in JSON but not in YAML.
func Enum(name string) *Value { return &Value{Kind: KindEnum, Text: name} }

// String returns a string.
func String(text string) *Value { return &Value{Kind: KindString, Text: text} }

// Map returns an empty mapping.
func Map() *Value { return &Value{Kind: KindMap} }

// List returns a list of items.
func List(items ...*Value) *Value { return &Value{Kind: KindList, Items: items} }

// IsScalar reports whether l is neither a mapping nor a list.
func (l *Value) IsScalar() bool { return l.Kind < KindMap }

// Put appends an entry to a mapping.
func (l *Value) Put(key string, v *Value) {
	l.Keys = append(l.Keys, key)
	l.Items = append(l.Items, v)
}

// Take removes a key, given in snake_case, from a mapping and returns its value; nil when it is absent.
func (l *Value) Take(name string) *Value {
	var found *Value
	for i := 0; i < len(l.Keys); i++ {
		if l.Keys[i] != name && l.Keys[i] != CamelCase(name) {
			continue
		}
		found = l.Items[i]
		l.Keys = append(l.Keys[:i:i], l.Keys[i+1:]...)
		l.Items = append(l.Items[:i:i], l.Items[i+1:]...)
		i--
	}
	return found
}

// Merge adds the entries of another mapping.
func (l *Value) Merge(o *Value) {
	for i, k := range o.Keys {
		if at := slices.Index(l.Keys, k); at >= 0 {
			l.Items[at].Merge(o.Items[i])
		} else {
			l.Put(k, o.Items[i])
		}
	}
}

// Get returns the value of a key in a mapping, or nil.
func (l *Value) Get(key string) *Value {
	if i := slices.Index(l.Keys, key); i >= 0 {
		return l.Items[i]
	}
	return nil
}

// TextOf is the text of a scalar in a mapping, empty when there is none.
func (l *Value) TextOf(key string) string {
	if v := l.Get(key); v != nil {
		return v.Text
	}
	return ""
}

// CamelCase turns snake_case into the lowerCamelCase of proto JSON.
func CamelCase(snake string) string {
	words := strings.Split(snake, "_")
	for i, w := range words {
		if i > 0 && w != "" {
			words[i] = strings.ToUpper(w[:1]) + w[1:]
		}
	}
	return strings.Join(words, "")
}
