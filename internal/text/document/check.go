package document

import "fmt"

// maxAliasBytes is how much scalar text the aliases of one file may add to it.
const maxAliasBytes = 64 << 20

// checkTree finds what is valid syntax but cannot be read: a collection as a key, which Envoy rejects, an alias inside
// the node that it refers to, which crashes Envoy, and aliases that exceed the limits. It stops at the first, in document
// order. Envoy skips entries whose key is tagged !ignore, so only the limits apply to those.
func checkTree(d *Document, lim Limits) *SyntaxError {
	root, _, _ := d.file.outermost(0, 0)
	c := &treeChecker{d: d, root: root, lim: lim, seen: map[uint32]extent{}}
	c.visit(d.Root.i, 1)
	return c.err
}

// extent of a subtree with its aliases followed.
type extent struct {
	nodes     int
	bytes     int // of its scalars
	depth     int
	open      bool // it is being visited
	unchecked bool // it was visited for the limits only
}

type treeChecker struct {
	d        *Document
	root     *file // the outermost file, whose documents share one budget
	lim      Limits
	seen     map[uint32]extent // of the collections that have properties
	expanded int               // nodes that aliases added
	ignored  int               // how many keys with !ignore lead here
	err      *SyntaxError
}

func (c *treeChecker) visit(i uint32, depth int) (e extent) {
	r := c.d.nodes.at(i)
	switch {
	case r.kind == Scalar:
		return extent{nodes: 1, bytes: int(r.end - r.start), depth: 1}
	case depth > c.lim.MaxDepth:
		c.limit(Node{c.d, i}, fmt.Sprintf("the document is nested deeper than %d levels", c.lim.MaxDepth))
		return extent{}
	case r.kind == Alias:
		return c.follow(i, r, depth)
	}
	_, anchored := c.d.props[i]
	if anchored {
		c.seen[i] = extent{open: true}
	}
	e = extent{nodes: 1, unchecked: c.ignored > 0}
	for child := (Node{c.d, i}).First().i; child != 0 && c.err == nil; child = c.d.nodes.at(child).next {
		ignored := 0
		if r.kind == Mapping {
			if !c.key(child) {
				ignored = 1
			}
			e.bytes += c.keyBytes(Node{c.d, child})
			child = c.d.nodes.at(child).next
			e.nodes++
		}
		c.ignored += ignored
		sub := c.visit(child, depth+1)
		c.ignored -= ignored
		e.nodes += sub.nodes
		e.bytes += sub.bytes
		e.depth = max(e.depth, sub.depth)
	}
	e.depth++
	if anchored {
		c.seen[i] = e
	}
	return e
}

// key checks a key and tells whether its value is read.
func (c *treeChecker) key(i uint32) bool {
	key := Node{c.d, i}
	if c.d.props != nil && key.ResolvedTag() == "!ignore" {
		return false
	}
	if target := key.Target(); target.record().kind != Scalar && c.ignored == 0 {
		start, _ := target.FullOffsets()
		c.err = &SyntaxError{
			Span:    key.Span(),
			Message: fmt.Sprintf("a %s cannot be a key", target.Kind()),
			Envoy:   yamlError{start, "bad conversion"}.envoyText(c.d.file),
		}
		return false
	}
	return true
}

func (c *treeChecker) follow(i uint32, r *record, depth int) extent {
	alias, target := Node{c.d, i}, c.d.targets[i]
	if c.d.nodes.at(target).kind == Scalar {
		e := c.visit(target, depth)
		c.expanded++
		c.charge(alias, e)
		return e
	}
	e, seen := c.seen[target]
	switch {
	case e.open && c.ignored > 0:
		return extent{nodes: 1, depth: 1}
	case e.open:
		c.err = &SyntaxError{
			Span:    alias.Span(),
			Message: fmt.Sprintf("the alias %q is inside the node that it refers to", c.d.file.src[r.start:r.end]),
			Rule:    "yaml-alias-cycle",
		}
		return e
	case !seen, e.unchecked && c.ignored == 0:
		// The target stands where nothing was checked, in a key or under one with !ignore.
		e = c.visit(target, depth)
	}
	c.expanded += e.nodes
	if c.expanded > c.lim.MaxAliasExpansion {
		c.limit(alias, fmt.Sprintf("the aliases of the document expand to more than %d nodes", c.lim.MaxAliasExpansion))
	} else if depth+e.depth > c.lim.MaxDepth {
		c.limit(alias, fmt.Sprintf("with its aliases the document is nested deeper than %d levels", c.lim.MaxDepth))
	}
	c.charge(alias, e)
	return e
}

// keyBytes returns the length of a key, and charges it if the key is an alias.
func (c *treeChecker) keyBytes(key Node) int {
	start, end := key.Target().Offsets()
	if key.Kind() == Alias {
		c.charge(key, extent{bytes: end - start})
	}
	return end - start
}

// charge adds the expansion of an alias to the totals of the file. Both limits grow with the file, so that a long stream
// of ordinary documents stays within them.
func (c *treeChecker) charge(alias Node, e extent) {
	size := int64(len(c.root.src))
	if c.root.aliasNodes.Add(int64(e.nodes))-size > int64(c.lim.MaxAliasExpansion) {
		c.limit(alias, fmt.Sprintf("the aliases of the file expand to more than %d nodes", c.lim.MaxAliasExpansion))
	}
	if c.root.aliasBytes.Add(int64(e.bytes))-size > maxAliasBytes {
		c.limit(alias, fmt.Sprintf("the aliases of the file expand to more than %d MiB of text", maxAliasBytes>>20))
	}
}

func (c *treeChecker) limit(n Node, message string) {
	if c.err == nil {
		c.err = &SyntaxError{Span: n.Span(), Message: message, Rule: "limit-exceeded"}
	}
}
