package textedit

import (
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Anchor is a YAML anchor, and a line that defines or uses it.
type Anchor struct {
	Name string
	Line int
}

// SharedAnchor returns an anchor through which the changes would affect other parts of the document, or nil.
func (c *Changes) SharedAnchor(root document.Node) *Anchor {
	uses := aliasesOf(root.Document().Root)
	for _, path := range c.paths() {
		if a := anchorOn(root, path, uses); a != nil {
			return a
		}
	}
	return nil
}

// paths that a change set touches.
func (c *Changes) paths() []diag.Path {
	var out []diag.Path
	for _, s := range c.sets {
		out = append(out, s.path)
	}
	for _, l := range c.lists {
		out = append(out, l.path)
		for i := range l.removed {
			out = append(out, l.path.Index(i))
		}
	}
	return out
}

// aliasesOf lists the names of the anchors that are used below a node.
func aliasesOf(n document.Node) map[string]bool {
	out := map[string]bool{}
	var walk func(document.Node)
	walk = func(n document.Node) {
		if n.Kind() == document.Alias {
			start, end := n.Offsets()
			out[string(n.Document().Source()[start+1:end])] = true
			return
		}
		if n.Kind() == document.Scalar {
			return
		}
		for c := n.First(); c.IsValid(); c = c.Next() {
			walk(c)
		}
	}
	walk(n)
	return out
}

// anchorOn finds an anchor that is used elsewhere, or an alias, on the way to what a path names or inside of it.
func anchorOn(root document.Node, path diag.Path, uses map[string]bool) *Anchor {
	n := root
	for _, step := range path {
		if a := anchorAt(n, uses); a != nil {
			return a
		}
		t := n.Target()
		if step.Name != "" {
			pr, ok := FindEntry(t, step.Name, literal.CamelCase(step.Name))
			if !ok {
				return nil
			}
			n = pr.Value
			continue
		}
		items := itemsOf(t)
		if step.Index >= len(items) {
			return nil
		}
		n = items[step.Index]
	}
	return anchorInside(n, uses)
}

func anchorInside(n document.Node, uses map[string]bool) *Anchor {
	if a := anchorAt(n, uses); a != nil {
		return a
	}
	if n.Kind() == document.Alias || n.Kind() == document.Scalar {
		return nil
	}
	for c := n.First(); c.IsValid(); c = c.Next() {
		if a := anchorInside(c, uses); a != nil {
			return a
		}
	}
	return nil
}

func anchorAt(n document.Node, uses map[string]bool) *Anchor {
	if n.Kind() == document.Alias {
		start, end := n.Offsets()
		return &Anchor{string(n.Document().Source()[start+1 : end]), n.Span().Start.Line}
	}
	if a := n.Anchor(); a != "" && uses[a] {
		return &Anchor{a, n.Span().Start.Line}
	}
	return nil
}
