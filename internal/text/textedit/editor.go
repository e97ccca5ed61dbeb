package textedit

import (
	"bytes"
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Editor rewrites single nodes of one message. Its methods return no patches if a node cannot be rewritten safely.
type Editor struct{ c *changer }

// NewEditor returns an Editor for the message at root.
func NewEditor(root document.Node) *Editor { return &Editor{newChanger(root)} }

// Lookup finds the entry at path and the collection that holds it. The entry of a list item has no key.
func (e *Editor) Lookup(path diag.Path) (entry Entry, parent document.Node, ok bool) {
	entry = Entry{Value: e.c.root}
	for _, step := range path {
		parent = entry.Value.Target()
		switch {
		case step.IsKey:
			entry, ok = FindEntry(parent, step.Name)
		case step.Name != "":
			entry, ok = FindEntry(parent, step.Name, literal.CamelCase(step.Name))
		default:
			items, err := e.c.itemsAt(parent)
			if ok = err == nil && step.Index < len(items); ok {
				entry = Entry{Value: items[step.Index]}
			}
		}
		if !ok {
			return Entry{}, document.Node{}, false
		}
	}
	return entry, parent, true
}

// ReplaceScalar replaces a scalar by v on the same line, keeping its quotes.
func (e *Editor) ReplaceScalar(n document.Node, v *literal.Value) []document.Patch {
	if n.Kind() != document.Scalar || isBlockScalar(n) {
		return nil
	}
	oneLine := e.c.flow
	oneLine.multi = false
	return ReplaceText(n, e.c.inFlow(v, n, oneLine, 0))
}

// CollapseMapping replaces the mapping that is the value of entry by the text of a scalar.
func (e *Editor) CollapseMapping(entry Entry, text string) []document.Patch {
	if !entry.Key.IsValid() || entry.Value.Anchor() != "" || e.hasComments(entry.Value) {
		return nil
	}
	start, end := entry.Value.FullOffsets()
	if isBlock(entry.Value) {
		start, text = e.c.colonEnd(entry.Key), " "+text
	}
	return []document.Patch{{Start: start, End: end, New: text}}
}

// RenameKey replaces a key by a field name, spelled like the other fields of the message.
func (e *Editor) RenameKey(key document.Node, field string) []document.Patch {
	if e.c.camel {
		field = literal.CamelCase(field)
	}
	return e.ReplaceScalar(key, literal.String(field))
}

// RemoveEntry deletes an entry of a mapping, unless that would delete comments inside its value.
func (e *Editor) RemoveEntry(mapping document.Node, entry Entry) []document.Patch {
	if e.hasComments(entry.Value) {
		return nil
	}
	p := patcher{style: e.c.style}
	if isFlow(mapping) {
		entries := Entries(mapping)
		p.removeFromFlow(mapping, func(i int) bool { return entries[i] == entry })
	} else if p.removeFromBlock(mapping, entry) != nil {
		return nil
	}
	return p.patches
}

func (e *Editor) hasComments(n document.Node) bool {
	from, to := n.Offsets()
	return bytes.IndexByte(e.c.src[from:to], '#') >= 0 &&
		slices.ContainsFunc(e.c.allComments(), func(c span) bool { return c.start > from && c.start < to })
}

// ReplaceText replaces a node, including its quotes, by text.
func ReplaceText(n document.Node, text string) []document.Patch {
	start, end := n.Offsets()
	return []document.Patch{{Start: start, End: end, New: text}}
}

// InlineScalar returns the source of a scalar that can be moved elsewhere: it is not null, a block or tagged.
func InlineScalar(n document.Node) (string, bool) {
	if n.Kind() != document.Scalar || isNull(n) || isBlockScalar(n) || n.Tag() != "" {
		return "", false
	}
	start, end := n.Offsets()
	return string(n.Document().Source()[start:end]), true
}
