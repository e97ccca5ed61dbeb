package textpb

import (
	"sort"
	"sync"
	"unicode/utf8"

	"github.com/edsctl/edsctl/pkg/diag"
)

// Node is a field of text protobuf, as it is written: a repeated field makes one for each value.
type Node struct {
	Name       string // of the field; the type URL where bracketed
	Bracketed  bool   // an expanded Any, or an extension
	NameOffset int    // offset of the name
	colon      bool
	isMessage  bool
	inList     bool // the value stands in a list in brackets
	isEmpty    bool // it is such a list, with nothing in it
	isRoot     bool
	Start, End int // of the value with its braces
	Fields     []*Node
	Source     *Source
}

// Source is a text, and where its lines begin.
type Source struct {
	text  []byte
	once  sync.Once
	marks []textMark
}

// textMark is the place of an offset: of each line's start, and of some inside long lines, whose characters are not to be
// counted again for each position.
type textMark struct {
	at           int
	line, column int
}

// markDistance is the most bytes, but for a character, between two marks.
const markDistance = 4096

func (s *Source) mark() {
	last := textMark{0, 1, 1}
	s.marks = []textMark{last}
	for i, c := range s.text {
		switch {
		case c == '\n':
			last = textMark{i + 1, last.line + 1, 1}
		case i-last.at >= markDistance && utf8.RuneStart(c):
			last = textMark{i, last.line, last.column + utf8.RuneCount(s.text[last.at:i])}
		default:
			continue
		}
		s.marks = append(s.marks, last)
	}
}

// position is the place of an offset.
func (s *Source) position(at int) diag.Position {
	s.once.Do(s.mark)
	i := sort.Search(len(s.marks), func(i int) bool { return s.marks[i].at > at })
	m := s.marks[i-1]
	return diag.Position{Line: m.line, Column: m.column + utf8.RuneCount(s.text[m.at:at])}
}

func (s *Source) Span(start, end int) diag.Span {
	return diag.Span{Start: s.position(start), End: s.position(end)}
}

// source is the value as it is written.
func (n *Node) source() []byte { return n.Source.text[n.Start:n.End] }

// inside is the text between the braces of a message.
func (n *Node) inside() (start, end int) {
	if n.isRoot {
		return 0, n.End
	}
	return n.Start + 1, n.End - 1
}

// Has tells whether a message has a field of one of the names.
func (n *Node) Has(names ...string) bool {
	for _, name := range names {
		if len(n.All(name)) > 0 {
			return true
		}
	}
	return false
}

// All are the values of a field.
func (n *Node) All(name string) []*Node {
	if n == nil {
		return nil
	}
	var out []*Node
	for _, f := range n.Fields {
		if f.Name == name && !f.Bracketed && !f.isEmpty {
			out = append(out, f)
		}
	}
	return out
}

// Field is the value of a field, nil when there is none.
func (n *Node) Field(name string) *Node {
	all := n.All(name)
	if len(all) == 0 {
		return nil
	}
	return all[len(all)-1]
}

// Span is where the value stands.
func (n *Node) Span() diag.Span {
	if n == nil {
		return diag.Span{}
	}
	return n.Source.Span(n.Start, n.End)
}

// NameSpan is where the name stands, with its brackets.
func (n *Node) NameSpan() diag.Span {
	end := n.NameOffset + len(n.Name)
	if n.Bracketed {
		end = min(end+len("[]"), len(n.Source.text))
	}
	return n.Source.Span(n.NameOffset, end)
}

// Find goes down a path as far as it is written. The content of an expanded Any counts as that of the Any.
// children lists the values of a field, as all does.
func (n *Node) Find(p diag.Path, children func(n *Node, name string) []*Node) *Node {
	for i := 0; n != nil && i < len(p); i++ {
		n = n.Content()
		step := p[i]
		all := children(n, step.Name)
		if len(all) == 0 {
			return n
		}
		next := all[len(all)-1]
		if i+1 < len(p) && !p[i+1].IsKey && p[i+1].Name == "" {
			i++
			if p[i].Index >= len(all) {
				return n
			}
			next = all[p[i].Index]
		} else if i+1 < len(p) && p[i+1].IsKey {
			i++
			next = entryOf(all, p[i].Name)
			if next == nil {
				return n
			}
		}
		n = next
	}
	return n
}

// Content is the message in an expanded Any, n itself where it is none.
func (n *Node) Content() *Node {
	for len(n.Fields) == 1 && n.Fields[0].Bracketed {
		n = n.Fields[0]
	}
	return n
}

// entryOf is the value under a key among the entries of a map.
func entryOf(entries []*Node, key string) *Node {
	for _, e := range entries {
		k := e.Field("key")
		if k == nil {
			continue
		}
		if text, err := textString(k); err == nil && text == key {
			if v := e.Field("value"); v != nil {
				return v
			}
			return e
		}
	}
	return nil
}
