package textedit

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/literal"
)

// scalar writes a scalar as a node of the same meaning is written: in its quotes, or without.
func (s *style) scalar(l *literal.Value, like document.Node) string {
	isQuoted := like.Kind() == document.Scalar && like.Style() != document.Plain && !isBlockScalar(like)
	if l.Kind == literal.KindBare && (l.Verbatim || !isQuoted) {
		return l.Text
	}
	quotes := like.Style()
	switch {
	case s.json && l.Kind == literal.KindBare && like.Style() == document.Plain:
		return l.Text
	case s.json:
		return Quote(l.Text)
	case isNull(like): // nothing, or null: it has no quotes to follow
		quotes = s.quotes
	}
	return inQuotes(l.Text, quotes, l.Kind != literal.KindString || isPlain(l.Text))
}

// inQuotes writes a text in the quotes of a style; without any if it can be written so.
func inQuotes(text string, quotes document.Style, plain bool) string {
	switch {
	case quotes == document.SingleQuoted && isPrintable(text):
		return "'" + strings.ReplaceAll(text, "'", "''") + "'"
	case quotes != document.DoubleQuoted && plain:
		return text
	}
	return Quote(text)
}

func isBlockScalar(n document.Node) bool {
	return n.Style() == document.Literal || n.Style() == document.Folded
}

// key writes the key of a mapping: as its counterpart in like, else in the spelling and the quotes of the text around.
func (s *style) key(name string, data bool, like document.Node) string {
	if p, ok := findField(like, name, data); ok && p.Key.Kind() == document.Scalar {
		start, end := p.Key.Offsets()
		return string(s.src[start:end])
	}
	if s.camel && !data {
		name = literal.CamelCase(name)
	}
	if s.json {
		return Quote(name)
	}
	return inQuotes(name, s.beside(like).quotes, isPlain(name))
}

// findField finds a field in either spelling, but a key of the user's data only as it is.
func findField(n document.Node, name string, isData bool) (Entry, bool) {
	if isData {
		return FindEntry(n, name)
	}
	return FindEntry(n, name, literal.CamelCase(name))
}

// beside is the style of what stands beside the entries of a mapping: where its keys are in quotes, strings and the keys
// of new mappings are too. A key such as "@type", which needs its quotes, says nothing about that.
func (s *style) beside(like document.Node) *style {
	if like.Target().Kind() != document.Mapping {
		return s
	}
	for key := like.Target().First(); key.IsValid(); key = key.Next().Next() {
		if isPlain(key.Text()) {
			return s.quotedLike(key)
		}
	}
	return s
}

// quotedLike is the style with the quotes of a key.
func (s *style) quotedLike(key document.Node) *style {
	if key.Kind() != document.Scalar || key.Style() == s.quotes {
		return s
	}
	out := *s
	out.quotes = key.Style()
	return &out
}

// flowEntry writes an entry of a flow mapping. A key without quotes needs a blank behind its colon.
func (s *style) flowEntry(l *literal.Value, i int, like document.Node, f flowStyle, base int) string {
	key := s.key(l.Keys[i], l.Verbatim, like)
	colon := f.colon
	if colon == ":" && !strings.ContainsAny(key[len(key)-1:], `"'`) {
		colon = ": "
	}
	return key + colon + s.beside(like).inFlow(l.Items[i], likeOf(like, l.Keys[i]), f, base)
}

// entryOrder lists the indices of a mapping's entries: those that like has in its order, then the others.
func entryOrder(l *literal.Value, like document.Node) []int {
	out := make([]int, len(l.Keys))
	for i := range out {
		out[i] = i
	}
	rank := map[string]int{}
	for i, p := range Entries(like) {
		rank[p.Key.Target().Text()] = i
	}
	of := func(i int) int {
		for _, name := range []string{l.Keys[i], literal.CamelCase(l.Keys[i])} {
			if r, ok := rank[name]; ok {
				return r
			}
		}
		return len(rank) + i
	}
	slices.SortStableFunc(out, func(a, b int) int { return of(a) - of(b) })
	return out
}

// likeOf is the counterpart of an entry in a mapping, or nothing.
func likeOf(like document.Node, name string) document.Node {
	p, _ := FindEntry(like, name, literal.CamelCase(name))
	return p.Value.Target()
}

// inFlow writes a value in flow style. base is the indentation of the line on which it begins.
func (s *style) inFlow(l *literal.Value, like document.Node, f flowStyle, base int) string {
	if l.IsScalar() {
		return s.scalar(l, like)
	}
	like = like.Target()
	open, end := "{", "}"
	if l.Kind == literal.KindList {
		open, end = "[", "]"
	}
	if len(l.Items) == 0 {
		return open + end
	}
	if isFlow(like) {
		f, _ = s.flowStyleOf(like)
	}
	inner := base
	if f.multi {
		inner += f.step
	}
	parts := s.flowElements(l, like, f, inner)
	if f.multi {
		pad := s.eol + strings.Repeat(" ", inner)
		return open + pad + strings.Join(parts, ","+pad) + s.eol + strings.Repeat(" ", base) + end
	}
	return open + f.pad + strings.Join(parts, f.between) + f.pad + end
}

func (s *style) flowElements(l *literal.Value, like document.Node, f flowStyle, inner int) []string {
	var parts []string
	if l.Kind == literal.KindList {
		var likeItem document.Node
		if like.Kind() == document.Sequence {
			likeItem = like.First()
		}
		for _, v := range l.Items {
			parts = append(parts, s.inFlow(v, likeItem.Target(), f, inner))
		}
		return parts
	}
	for _, i := range entryOrder(l, like) {
		parts = append(parts, s.flowEntry(l, i, like, f, inner))
	}
	return parts
}

// wantsFlow tells whether a value in a block collection is to be written in flow style.
func (s *style) wantsFlow(l *literal.Value, like document.Node) bool {
	switch {
	case l.IsScalar(), len(l.Items) == 0, s.json:
		return true
	case like.IsValid() && like.First().IsValid():
		return isFlow(like)
	}
	return s.small && l.Kind == literal.KindMap && !slices.ContainsFunc(l.Items, func(v *literal.Value) bool { return !v.IsScalar() })
}

// inBlock writes a collection in block style, a string a line, each with its indentation.
func (s *style) inBlock(l *literal.Value, like document.Node, indent int) []string {
	like = like.Target()
	pad := strings.Repeat(" ", indent)
	var out []string
	if l.Kind == literal.KindList {
		var likeItem document.Node
		if like.Kind() == document.Sequence {
			likeItem = like.First()
		}
		for _, v := range l.Items {
			out = append(out, s.item(v, likeItem, indent)...)
		}
		return out
	}
	for _, i := range entryOrder(l, like) {
		out = append(out, s.entry(pad, l.Keys[i], l.Verbatim, l.Items[i], like)...)
	}
	return out
}

// entry writes a key with its value; pad is what stands before the key.
func (s *style) entry(pad, name string, data bool, v *literal.Value, like document.Node) []string {
	head := pad + s.key(name, data, like) + ":"
	s = s.beside(like)
	child := likeOf(like, name)
	if s.wantsFlow(v, child) {
		return strings.Split(head+" "+s.inFlow(v, child, s.flow, len(pad)), s.eol)
	}
	indent := len(pad) + s.step
	if v.Kind == literal.KindList {
		indent = len(pad) + s.dash
	}
	return append([]string{head}, s.inBlock(v, child, indent)...)
}

// item writes an item of a block sequence whose dash stands at the column indent.
func (s *style) item(v *literal.Value, like document.Node, indent int) []string {
	like = like.Target()
	pad := strings.Repeat(" ", indent)
	if s.wantsFlow(v, like) {
		return strings.Split(pad+"- "+s.inFlow(v, like, s.flow, indent+2), s.eol)
	}
	lines := s.inBlock(v, like, indent+2)
	lines[0] = pad + "- " + lines[0][indent+2:]
	return lines
}
