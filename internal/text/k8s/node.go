package k8s

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
)

// Field is an entry of a mapping.
type Field struct{ Key, Value document.Node }

// Fields returns the entries of a mapping, after those that it merges with "<<". Of several with one key, the last counts.
func Fields(n document.Node) []Field {
	n = n.Target()
	if n.Kind() != document.Mapping {
		return nil
	}
	var merged, own []Field
	for key := n.First(); key.IsValid(); key = key.Next().Next() {
		value := key.Next().Target()
		if string(key.TextBytes()) != "<<" {
			own = append(own, Field{key, value})
			continue
		}
		merged = append(merged, Fields(value)...)
		for _, item := range slices.Backward(Items(value)) {
			merged = append(merged, Fields(item)...)
		}
	}
	if merged == nil {
		return own
	}
	return append(merged, own...)
}

// LookUp returns the entry with a key. Its nodes are invalid if there is none or the value is null.
func LookUp(n document.Node, key string) Field {
	for _, f := range slices.Backward(Fields(n)) {
		if string(f.Key.TextBytes()) != key {
			continue
		}
		if f.Value.Kind() != document.Scalar || scalar(f.Value) != nil {
			return f
		}
		break
	}
	return Field{}
}

// Child returns the value under a path of keys. It is invalid if there is none or the value is null.
func Child(n document.Node, path ...string) document.Node {
	for _, key := range path {
		n = LookUp(n, key).Value
	}
	return n
}

// Text returns the text of the scalar under a path of keys.
func Text(n document.Node, path ...string) string { return Child(n, path...).Text() }

// Items returns the items of a sequence, and nothing for other nodes.
func Items(n document.Node) []document.Node {
	var out []document.Node
	for item := n.First(); n.Kind() == document.Sequence && item.IsValid(); item = item.Next() {
		out = append(out, item.Target())
	}
	return out
}

// Texts returns the texts of the items of a sequence.
func Texts(list document.Node) []string {
	var out []string
	for _, item := range Items(list) {
		out = append(out, item.Text())
	}
	return out
}

// scalar returns the value of a scalar in YAML 1.1.
func scalar(n document.Node) any {
	s := n.Text()
	if n.Style() != document.Plain || n.Tag() == "!!str" {
		return s
	}
	switch s {
	case "", "~", "null", "Null", "NULL":
		return nil
	case "true", "True", "TRUE", "yes", "Yes", "YES", "y", "Y", "on", "On", "ON":
		return true
	case "false", "False", "FALSE", "no", "No", "NO", "n", "N", "off", "Off", "OFF":
		return false
	}
	if !strings.ContainsRune("+-.0123456789", rune(s[0])) {
		return s
	}
	if i, err := strconv.ParseInt(s, 0, 64); err == nil {
		return i
	}
	if strings.ContainsAny(s, "xX") { // Go has hexadecimal floats, but YAML has none
		return s
	}
	if f, err := strconv.ParseFloat(s, 64); err == nil && !math.IsInf(f, 0) && !math.IsNaN(f) {
		return f
	}
	return s
}

// Value returns a node as a value for encoding/json.
func Value(n document.Node) any {
	switch n.Kind() {
	case document.Scalar:
		return scalar(n)
	case document.Mapping:
		out := map[string]any{}
		for _, f := range Fields(n) {
			out[f.Key.Text()] = Value(f.Value)
		}
		return out
	case document.Sequence:
		out := []any{}
		for _, item := range Items(n) {
			out = append(out, Value(item))
		}
		return out
	}
	return nil
}

// repeatedKey returns the first key that a mapping at or below n has twice.
func repeatedKey(n document.Node) document.Node {
	if n.Kind() == document.Alias {
		return document.Node{}
	}
	if n.Kind() == document.Mapping {
		seen := map[string]bool{}
		for key := n.First(); key.IsValid(); key = key.Next().Next() {
			name := key.Text()
			if seen[name] && name != "<<" {
				return key
			}
			seen[name] = true
		}
	}
	for c := n.First(); c.IsValid(); c = c.Next() {
		if key := repeatedKey(c); key.IsValid() {
			return key
		}
	}
	return document.Node{}
}

// Walk visits every field below a node.
func Walk(n document.Node, visit func(Field)) {
	for _, f := range Fields(n) {
		visit(f)
		Walk(f.Value, visit)
	}
	for _, item := range Items(n) {
		Walk(item, visit)
	}
}
