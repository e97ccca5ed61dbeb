package textedit

import (
	"github.com/edsctl/edsctl/internal/text/document"
)

// Entry is one key of a mapping with its value.
type Entry struct{ Key, Value document.Node }

// Entries lists the entries of a mapping in the order of the text.
func Entries(n document.Node) []Entry {
	n = n.Target()
	if n.Kind() != document.Mapping {
		return nil
	}
	var out []Entry
	for k := n.First(); k.IsValid(); k = k.Next().Next() {
		out = append(out, Entry{k, k.Next()})
	}
	return out
}

// itemsOf lists the items of a sequence.
func itemsOf(n document.Node) []document.Node {
	n = n.Target()
	if n.Kind() != document.Sequence {
		return nil
	}
	var out []document.Node
	for c := n.First(); c.IsValid(); c = c.Next() {
		out = append(out, c)
	}
	return out
}

// FindEntry finds an entry by any of the names: the last one, as for Envoy, and none under a key tagged !ignore.
func FindEntry(n document.Node, names ...string) (Entry, bool) {
	var found Entry
	for k := n.Target().First(); k.IsValid() && n.Target().Kind() == document.Mapping; k = k.Next().Next() {
		if k.Target().Kind() != document.Scalar || k.ResolvedTag() == "!ignore" {
			continue
		}
		text := k.Target().TextBytes()
		for _, name := range names {
			if string(text) == name {
				found = Entry{k, k.Next()}
			}
		}
	}
	return found, found.Key.IsValid()
}

// isNull tells whether a node is what Envoy reads as null, which is the same as absent.
func isNull(n document.Node) bool {
	n = n.Target()
	if n.Kind() != document.Scalar || n.Style() != document.Plain {
		return n.Kind() == document.Invalid
	}
	switch n.Text() {
	case "null":
		return true
	case "", "~", "Null", "NULL":
		return n.Document().Format == document.YAML && n.ResolvedTag() == "?"
	}
	return false
}

// isBlock tells whether a collection is written in block style.
func isBlock(n document.Node) bool { return n.Style() == document.Block }

// isFlow tells whether a node is a collection in flow style.
func isFlow(n document.Node) bool {
	return (n.Kind() == document.Mapping || n.Kind() == document.Sequence) && n.Style() == document.Flow
}
