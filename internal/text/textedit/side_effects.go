package textedit

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Scope is the set of values that an edit is meant to change. The zero value is empty.
type Scope struct {
	paths map[extent][]diag.Path
}

// extent identifies a node, also in an embedded text that was parsed twice.
type extent struct {
	start, end int
	kind       document.Kind
}

func extentOf(n document.Node) extent {
	start, end := n.OuterOffsets()
	return extent{start, end, n.Kind()}
}

// Add allows changes at and below a path from a node. A nil path stands for the node itself.
func (s *Scope) Add(n document.Node, path diag.Path) {
	if !n.Target().IsValid() {
		return
	}
	if s.paths == nil {
		s.paths = map[extent][]diag.Path{}
	}
	at := extentOf(n.Target())
	s.paths[at] = append(s.paths[at], path)
}

// SideEffectError reports a value outside the scope of an edit that would change with it.
type SideEffectError struct {
	Anchor string
	Field  string // the nearest key above the value
	Line   int
}

func (e *SideEffectError) Error() string {
	return fmt.Sprintf("the edit would also change %q on line %d, through the anchor &%s; replace the alias by its value",
		e.Field, e.Line, e.Anchor)
}

// Check compares the documents of a file before and after an edit, with all aliases expanded, and fails if a value outside
// the scope changes through an anchor. The lists include the embedded documents.
func (s *Scope) Check(before, after []*document.Document) error {
	for _, d := range before {
		if host := d.Host(); host.IsValid() { // its text is compared as a document
			s.Add(host, nil)
		}
	}
	for i, d := range before {
		if !bytes.Contains(d.Source(), []byte("&")) {
			continue
		}
		if len(before) != len(after) {
			return errors.New("the edit would change the number of documents")
		}
		if effect := s.compare(d.Root, after[i].Root, position{}); effect != nil {
			return effect
		}
	}
	return nil
}

// position is what is known about a node from the way that leads to it.
type position struct {
	allowed []diag.Path // the parts of the scope below the node, relative to it
	shared  bool        // the node is, or is inside, a value with an anchor
}

// child returns the position after a step. The node itself must not be in the scope.
func (p position) child(matches func(diag.Step) bool) position {
	next := position{shared: p.shared}
	for _, path := range p.allowed {
		if matches(path[0]) {
			next.allowed = append(next.allowed, path[1:])
		}
	}
	return next
}

func (p position) inScope() bool {
	return slices.ContainsFunc(p.allowed, func(path diag.Path) bool { return len(path) == 0 })
}

// differs reports that a node has changed. That is a side effect only if it is shared: any other was patched on purpose.
func (p position) differs() *SideEffectError {
	if !p.shared {
		return nil
	}
	return &SideEffectError{}
}

// compare returns the first side effect at or below a node.
func (s *Scope) compare(was, now document.Node, at position) *SideEffectError {
	target := was.Target()
	if !target.IsValid() {
		return nil
	}
	at.allowed = slices.Concat(at.allowed, s.paths[extentOf(target)])
	at.shared = at.shared || target.Anchor() != ""
	var effect *SideEffectError
	switch {
	case at.inScope():
	case target.Kind() != now.Target().Kind() || was.Text() != now.Text():
		effect = at.differs()
	case target.Kind() == document.Mapping:
		effect = s.compareEntries(was, now, at)
	case target.Kind() == document.Sequence:
		effect = s.compareItems(was, now, at)
	}
	if effect != nil && effect.Anchor == "" && target.Anchor() != "" {
		effect.Anchor = target.Anchor()
		effect.Line = was.Span().Start.Line
	}
	return effect
}

func (s *Scope) compareEntries(was, now document.Node, at position) *SideEffectError {
	inside := func(e Entry) position {
		return at.child(func(step diag.Step) bool { return envoyjson.SameField(e.Key.Text(), step.Name) })
	}
	// Keys that Envoy ignores hold the definitions of anchors.
	skipped := func(e Entry) bool { return e.Key.ResolvedTag() == envoyjson.IgnoreTag || inside(e).inScope() }
	before := slices.DeleteFunc(Entries(was), skipped)
	after := slices.DeleteFunc(Entries(now), skipped)
	if at.shared && !slices.EqualFunc(before, after, sameKey) {
		return at.differs()
	}
	for i, e := range before {
		k := i
		if k >= len(after) || !sameKey(e, after[k]) {
			k = slices.IndexFunc(after, func(other Entry) bool { return sameKey(e, other) })
		}
		if k < 0 {
			continue
		}
		if effect := s.compare(e.Value, after[k].Value, inside(e)); effect != nil {
			effect.Field = cmp.Or(effect.Field, e.Key.Text())
			return effect
		}
	}
	return nil
}

func sameKey(a, b Entry) bool { return a.Key.Text() == b.Key.Text() }

func (s *Scope) compareItems(was, now document.Node, at position) *SideEffectError {
	before := envoyjson.Items(was)
	after := envoyjson.Items(now)
	if len(before) != len(after) {
		return at.differs()
	}
	for i := range before {
		inside := at.child(func(step diag.Step) bool { return step.Name == "" && step.Index == i })
		if effect := s.compare(before[i], after[i], inside); effect != nil {
			return effect
		}
	}
	return nil
}
