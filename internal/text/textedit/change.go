package textedit

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Changes says what an edit does to the text of one assignment. Paths are those before the edit.
type Changes struct {
	sets   []fieldSet
	lists  []*listChange
	listAt map[string]*listChange // by path
}

// fieldSet gives a field a value, or takes it out when there is none. Messages on the way to it are made.
type fieldSet struct {
	path  diag.Path
	value *literal.Value
	// collapse takes out the message too when nothing else is written in it.
	collapse bool
}

// listChange takes elements out of a list and puts others at its end.
type listChange struct {
	path    diag.Path
	removed map[int]bool
	added   []Item
}

// Item is an element to append to a list.
type Item struct {
	Message proto.Message
	Value   *literal.Value // written instead of Message, if set
	From    diag.Path      // where the item moves from, with its text and comments; nil for a new item
	Like    diag.Path      // the item whose style to follow; nil for the last one
	// Succeeds is the item whose settings a new one has copied, so that it gets their comments too.
	Succeeds diag.Path
}

// value is the addition in proto JSON form.
func (a Item) value() (*literal.Value, error) {
	if a.Value != nil {
		return a.Value, nil
	}
	return literal.FromMessage(a.Message)
}

// Set gives a field a value and creates the messages that lead to it. A nil value deletes the field.
func (c *Changes) Set(path diag.Path, value *literal.Value) {
	c.sets = append(c.sets, fieldSet{path: path, value: value})
}

// Append adds an item to the end of a list.
func (c *Changes) Append(list diag.Path, item Item) {
	l := c.list(list)
	l.added = append(l.added, item)
}

// Remove deletes an item of a list.
func (c *Changes) Remove(list diag.Path, index int) { c.list(list).removed[index] = true }

// Prune deletes a field, and also the enclosing message if that becomes empty.
func (c *Changes) Prune(path diag.Path) {
	c.sets = append(c.sets, fieldSet{path: path, collapse: true})
}

// list returns the change of a list, which it makes when there is none yet.
func (c *Changes) list(path diag.Path) *listChange {
	key := path.String()
	if l := c.listAt[key]; l != nil {
		return l
	}
	if c.listAt == nil {
		c.listAt = map[string]*listChange{}
	}
	l := &listChange{path: path, removed: map[int]bool{}}
	c.lists, c.listAt[key] = append(c.lists, l), l
	return l
}

// IsEmpty reports whether nothing is to change.
func (c *Changes) IsEmpty() bool { return len(c.sets) == 0 && len(c.lists) == 0 }

// changer turns the changes of one assignment into patches of its document.
type changer struct {
	*patcher
	root     document.Node
	items    map[document.Node][]document.Node
	mappings []*mappingChange
	byNode   map[document.Node]*mappingChange
	likes    map[likeKey]document.Node
	moves    map[string]diag.Path // elements that move, with the list they move to
	comments []span               // of the document, when they were looked for
	depths   []int                // of each patch; see setDepth
}

// mappingChange collects what happens to the keys of one mapping.
type mappingChange struct {
	node, like document.Node
	depth      int // the length of its path
	removed    []Entry
	added      *literal.Value
	filled     map[document.Node]*literal.Value // keys whose value is null so far
	pairs      []Entry
	collapse   bool
	outer      *mappingChange // the mapping around this one, and the entry in it
	entry      Entry
}

func newChanger(root document.Node) *changer {
	return &changer{
		patcher: &patcher{style: styleOf(root.Target())}, root: root,
		items: map[document.Node][]document.Node{}, byNode: map[document.Node]*mappingChange{}, likes: map[likeKey]document.Node{},
	}
}

// Patches returns the patches that make the changes to the message at root.
func (c *Changes) Patches(root document.Node) ([]document.Patch, error) {
	ch := newChanger(root)
	ch.moves = movesOf(c.lists)
	for _, l := range c.lists {
		if err := ch.list(l); err != nil {
			return nil, err
		}
		ch.setDepth(len(l.path))
	}
	for _, s := range c.sets {
		if err := ch.set(s); err != nil {
			return nil, err
		}
		ch.setDepth(len(s.path))
	}
	for i := 0; i < len(ch.mappings); i++ { // by index: a mapping that collapses changes the one around it
		if err := ch.flush(ch.mappings[i]); err != nil {
			return nil, err
		}
		ch.setDepth(ch.mappings[i].depth)
	}
	return distinct(ch.deepestFirst()), nil
}

// Apply applies patches to a text. Identical patches count once.
func Apply(text []byte, patches []document.Patch) ([]byte, error) {
	return document.Apply(text, distinct(patches))
}

// distinct drops patches that occur twice: two uses of one anchor that are to change in the same way.
func distinct(patches []document.Patch) []document.Patch {
	seen := map[document.Patch]bool{}
	return slices.DeleteFunc(patches, func(p document.Patch) bool {
		before := seen[p]
		seen[p] = true
		return before
	})
}

// itemsAt lists the items of a list as the API counts them.
func (c *changer) itemsAt(n document.Node) ([]document.Node, error) {
	n = n.Target()
	if items, ok := c.items[n]; ok {
		return items, nil
	}
	if n.Kind() != document.Sequence {
		return nil, layoutError(n, "expected a list, found a single value")
	}
	items := itemsOf(n)
	for _, item := range items {
		if item.Target().Kind() == document.Sequence {
			return nil, layoutError(item, "a list inside a list cannot be edited")
		}
	}
	c.items[n] = items
	return items, nil
}

// set makes the text of a field say value.
func (c *changer) set(s fieldSet) error {
	path, value := s.path, s.value
	n := c.root.Target()
	var like, outer document.Node
	var entry Entry
	for i, step := range path {
		if step.Name == "" {
			items, err := c.itemsAt(n)
			if err != nil {
				return err
			}
			n, like = items[step.Index].Target(), c.sibling(n, items, path[i+1:])
			outer = document.Node{}
			continue
		}
		if n.Kind() != document.Mapping {
			return layoutError(n, "expected a mapping")
		}
		pr, ok := findField(n, step.Name, step.IsKey)
		last := i == len(path)-1
		switch {
		case !ok && value == nil, ok && value == nil && isNull(pr.Value) && !last:
			return nil
		case !ok:
			c.mapping(n, like, i).add(step, nest(path[i+1:], value))
			return nil
		case isNull(pr.Value) && value != nil:
			c.mapping(n, like, i).fill(pr, nest(path[i+1:], value))
			return nil
		case last && value == nil:
			m := c.mapping(n, like, i)
			m.remove(pr)
			if s.collapse && outer.IsValid() {
				m.collapse, m.outer, m.entry = true, c.mapping(outer, document.Node{}, i-1), entry
			}
			return nil
		case last:
			c.replaceValue(n, pr, value, like, step.Name)
			return nil
		}
		outer, entry = n, pr
		n, like = pr.Value.Target(), likeOf(like, step.Name)
	}
	return nil
}

// siblingsToAsk is how many items of a list are looked at for one that has a field.
const siblingsToAsk = 50

// likeKey is a field of the items of a list.
type likeKey struct {
	list  document.Node
	field string
}

// sibling is an item of a list that has a field, to show how the field is written.
func (c *changer) sibling(list document.Node, items []document.Node, rest diag.Path) document.Node {
	if len(rest) == 0 {
		return document.Node{}
	}
	key := likeKey{list, rest[0].Name}
	found, known := c.likes[key]
	if known {
		return found
	}
	for _, item := range items[:min(len(items), siblingsToAsk)] {
		if _, ok := FindEntry(item, key.field, literal.CamelCase(key.field)); ok {
			found = item.Target()
			break
		}
	}
	c.likes[key] = found
	return found
}

// nest wraps a value in mappings for the fields of a path.
func nest(path diag.Path, value *literal.Value) *literal.Value {
	for i := len(path) - 1; i >= 0; i-- {
		outer := literal.Map()
		outer.Verbatim = path[i].IsKey
		outer.Put(path[i].Name, value)
		value = outer
	}
	return value
}

func (c *changer) mapping(n, like document.Node, depth int) *mappingChange {
	m := c.byNode[n]
	if m == nil {
		m = &mappingChange{node: n, like: like, depth: depth, added: literal.Map(), filled: map[document.Node]*literal.Value{}}
		c.byNode[n] = m
		c.mappings = append(c.mappings, m)
	}
	return m
}

func (m *mappingChange) add(step diag.Step, v *literal.Value) {
	key := step.Name
	m.added.Verbatim = step.IsKey
	if i := slices.Index(m.added.Keys, key); i >= 0 {
		m.added.Items[i].Merge(v)
		return
	}
	m.added.Put(key, v)
}

func (m *mappingChange) fill(pr Entry, v *literal.Value) {
	if before := m.filled[pr.Key]; before != nil {
		before.Merge(v)
		return
	}
	m.filled[pr.Key] = v
	m.pairs = append(m.pairs, pr)
}

func (m *mappingChange) remove(pr Entry) {
	if !slices.Contains(m.removed, pr) {
		m.removed = append(m.removed, pr)
	}
}

// flush writes what was collected for a mapping.
func (c *changer) flush(m *mappingChange) error {
	if m.collapse && len(m.removed) == len(Entries(m.node)) && len(m.added.Keys) == 0 {
		o := m.outer
		removed := o.removed
		*o = mappingChange{node: o.node, depth: o.depth, removed: append(removed, m.entry), added: literal.Map()}
		c.mappings = append(c.mappings, o)
		return nil
	}
	for _, pr := range m.pairs {
		c.replaceValue(m.node, pr, m.filled[pr.Key], m.like, pr.Key.Target().Text())
	}
	if isFlow(m.node) {
		var ch flowChange
		if len(m.removed) > 0 {
			pairs := Entries(m.node)
			ch.remove = func(i int) bool { return slices.Contains(m.removed, pairs[i]) }
			ch.stay = func(i int) []string { return c.commentsAround(m.node, i) }
		}
		if len(m.added.Keys) > 0 {
			ch.texts = func(f flowStyle, base int) (texts []flowText) {
				for i, key := range m.added.Keys {
					like := c.keyStyle(m.node, m.like, key)
					texts = append(texts, flowText{text: c.beside(m.node).flowEntry(m.added, i, like, f, base)})
				}
				return texts
			}
		}
		if ch.remove != nil || ch.texts != nil {
			c.changeFlow(m.node, ch)
		}
		return nil
	}
	for _, pr := range m.removed {
		if line, _, inDash := c.keyPlace(pr.Key); len(m.added.Keys) > 0 && !inDash { // the mapping does not become empty
			c.removeLines(line, c.endOfLines(pr.Value))
		} else if err := c.removeFromBlock(m.node, pr); err != nil {
			return err
		}
	}
	if len(m.added.Keys) == 0 {
		return nil
	}
	return c.addToBlock(m.node, m.added, m.like)
}

// replaceValue gives an entry of a mapping another value. A wrapper or a duration that is written as a message becomes a scalar.
func (c *changer) replaceValue(n document.Node, pr Entry, v *literal.Value, like document.Node, name string) {
	val := pr.Value
	if inner, ok := FindEntry(val, "value"); ok && v.IsScalar() && val.Kind() == document.Mapping && inner.Value.Kind() == document.Scalar && len(Entries(val)) == 1 {
		val = inner.Value
	}
	start, end := val.Offsets()
	if end > start && isBreak(c.src[end-1]) {
		end = c.beforeBreak(end) // of a block scalar
	}
	s := c.beside(n)
	inFlow := isFlow(n) || isFlow(val) || c.wantsFlow(v, likeOf(like, name))
	switch {
	case inFlow && start == end:
		c.replace(end, end, " "+s.inFlow(v, val, c.flow, c.indentAt(start)))
	case inFlow && isBlock(val):
		c.replace(c.colonEnd(pr.Key), end, " "+s.inFlow(v, likeOf(like, name), c.flow, c.indentAt(start)))
	case inFlow:
		c.replace(start, end, s.inFlow(v, val, c.flow, c.indentAt(start)))
	default:
		_, column, _ := c.keyPlace(pr.Key)
		indent := column + c.step
		if v.Kind == literal.KindList {
			indent = column + c.dash
		}
		lines := s.inBlock(v, likeOf(like, name), indent)
		if isNull(val) && blank(c.src[c.colonEnd(pr.Key):start]) { // a comment behind it stays behind the key
			c.replace(c.colonEnd(pr.Key), end, "")
			c.insertLines(c.lineEnd(end), lines)
			return
		}
		c.replace(c.colonEnd(pr.Key), end, c.eol+strings.Join(lines, c.eol))
	}
}
