package envoyjson

import (
	"github.com/edsctl/edsctl/internal/text/document"
)

// Child is the value of a key of a mapping, given in snake_case and found in either spelling; as for Envoy the last of
// several copies counts, and those tagged !ignore do not. Null is the same as absent: it hides a value before it only
// where a key of YAML replaces its copy.
func Child(n document.Node, key string) document.Node {
	n = n.Target()
	if n.Kind() != document.Mapping {
		return document.Node{}
	}
	isYAML := n.Document().Format == document.YAML
	var found document.Node
	var spelling string // of found
	for k := n.First(); k.IsValid(); k = k.Next().Next() {
		text, ok := KeyText(k)
		if !ok || !SameField(text, key) || k.ResolvedTag() == IgnoreTag {
			continue
		}
		switch {
		case ValueOf(k.Next()).Kind != Null:
			found, spelling = k.Next(), text
		case isYAML && text == spelling:
			found = document.Node{}
		}
	}
	return found
}

// Has tells whether a mapping has any of the keys, in either spelling.
func Has(n document.Node, keys ...string) bool {
	n = n.Target()
	if n.Kind() != document.Mapping {
		return false
	}
	for k := n.First(); k.IsValid(); k = k.Next().Next() {
		text, ok := KeyText(k)
		if !ok || k.ResolvedTag() == IgnoreTag {
			continue
		}
		for _, key := range keys {
			if SameField(text, key) {
				return true
			}
		}
	}
	return false
}

// SameField compares a key with a field name in snake_case, in either spelling.
func SameField(text, snake string) bool {
	if len(text) < len(snake) {
		return isCamelOf(text, snake)
	}
	return text == snake
}

// isCamelOf reports whether a text is the lowerCamelCase of proto JSON for a name in snake_case.
func isCamelOf(text, snake string) bool {
	up := false
	for _, c := range []byte(snake) {
		if c == '_' {
			up = true
			continue
		}
		if up && c >= 'a' && c <= 'z' {
			c -= 'a' - 'A'
		}
		if text == "" || text[0] != c {
			return false
		}
		text, up = text[1:], false
	}
	return text == ""
}

// TextOf returns the text of a scalar child; "" when absent or no scalar.
func TextOf(n document.Node, key string) string {
	c := Child(n, key)
	if !c.IsValid() {
		return ""
	}
	v := ValueOf(c)
	if v.Kind == Object || v.Kind == Array {
		return ""
	}
	return v.Text
}

// Items are the elements of a list of messages as protobuf's lenient reader takes them: a single value counts as a list of
// one, lists inside are spread out.
func Items(n document.Node) []document.Node {
	if !n.Target().IsValid() {
		return nil
	}
	return Flatten(n, nil)
}

// IsMapping and isSequence look through aliases.
func IsMapping(n document.Node) bool  { return n.Target().Kind() == document.Mapping }
func IsSequence(n document.Node) bool { return n.Target().Kind() == document.Sequence }

// IgnoreTag on the key of a YAML mapping makes Envoy drop the entry.
const IgnoreTag = "!ignore"

// Copies are the values under a key that are read: the one that counts in YAML, in JSON all of them, one after the other.
func Copies(n document.Node, key string) []document.Node {
	n = n.Target()
	if !n.IsValid() || n.Document().Format == document.YAML {
		if c := Child(n, key); c.IsValid() {
			return []document.Node{c}
		}
		return nil
	}
	var all []document.Node
	for k := n.First(); k.IsValid() && n.Kind() == document.Mapping; k = k.Next().Next() {
		if text, ok := KeyText(k); ok && SameField(text, key) && ValueOf(k.Next()).Kind != Null {
			all = append(all, k.Next())
		}
	}
	return all
}

// Descend is the value at a path of fields. Of a message that is there more than once it is in the last copy that sets it.
func Descend(n document.Node, path ...string) document.Node {
	if len(path) == 0 {
		return n
	}
	all := Copies(n, path[0])
	for i := len(all) - 1; i >= 0; i-- {
		found := Descend(all[i], path[1:]...)
		if found.IsValid() && !(IsSequence(found) && !found.Target().First().IsValid()) {
			return found
		}
	}
	return document.Node{}
}

// CopyWith is the copy of a message whose field counts.
func CopyWith(n document.Node, message, field string) document.Node {
	all := Copies(n, message)
	for i := len(all) - 1; i >= 0; i-- {
		if i == 0 || Descend(all[i], field).IsValid() {
			return all[i]
		}
	}
	return document.Node{}
}

// TypeURL finds the @type of an object that stands for an Any. ok is false when there is none.
func TypeURL(n document.Node) (url string, at document.Node, ok bool) {
	n = n.Target()
	if n.Kind() != document.Mapping {
		return "", document.Node{}, false
	}
	for k := n.First(); k.IsValid(); k = k.Next().Next() {
		if text, isText := KeyText(k); isText && text == "@type" && k.Tag() != IgnoreTag {
			v := ValueOf(k.Next())
			url, at, ok = v.Text, k.Next(), v.Kind == String // the last one counts
		}
	}
	return url, at, ok
}

// Flatten lists the elements of a list as protobuf's lenient reader counts them: lists inside are spread out.
func Flatten(n document.Node, out []document.Node) []document.Node {
	if !IsSequence(n) {
		return append(out, n)
	}
	for c := n.Target().First(); c.IsValid(); c = c.Next() {
		if IsSequence(c) {
			out = Flatten(c, out)
		} else {
			out = append(out, c)
		}
	}
	return out
}
