package route

import (
	"encoding/binary"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"unicode"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
)

// pathCharacters are those that a path without its query can have. The last stands for all that are not ASCII.
var pathCharacters = []rune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/-._~!\"$%&'()*+,:;<=>@[\\]^`{|}é")

// maxPathSearch bounds the combinations of states that one search visits.
const maxPathSearch = 5000

// pathSet is the paths or header values that a route matches, as a deterministic automaton whose states are built when they are needed.
type pathSet struct {
	program  *syntax.Prog
	alphabet []rune
	states   map[string]*pathState
	root     *pathState // for paths, after the leading slash
	none     *pathState // from which no path matches
	example  string     // one of the paths
}

// pathState is what a pathSet knows after the start of a path.
type pathState struct {
	id      int
	waiting []uint32     // the instructions that depend on what follows; empty if no path can match
	last    rune         // stands for the last character, or is -1 at the start
	matches bool         // if the path ends here
	next    []*pathState // by the index in the alphabet; nil until it is needed
}

// newPathSet returns nil if the condition on the path cannot be expressed exactly, or if no path meets it.
func newPathSet(match *routev3.RouteMatch, ignoreCase bool) *pathSet {
	var expr string
	switch p := match.GetPathSpecifier().(type) {
	case *routev3.RouteMatch_Prefix:
		expr = regexp.QuoteMeta(p.Prefix) + ".*"
	case *routev3.RouteMatch_Path:
		expr = regexp.QuoteMeta(p.Path)
	case *routev3.RouteMatch_PathSeparatedPrefix:
		expr = regexp.QuoteMeta(p.PathSeparatedPrefix) + "(/.*)?"
	case *routev3.RouteMatch_SafeRegex:
		expr = p.SafeRegex.GetRegex()
	default:
		return nil
	}
	if ignoreCase {
		expr = "(?i)" + expr
	}

	s := newAutomaton(expr, pathCharacters)
	if s == nil || !s.isExact() {
		return nil
	}
	s.root = s.step(s.root, slices.Index(pathCharacters, '/'))
	s.example, _ = findPath([]*pathSet{s}, nil)
	if s.example == "" {
		return nil
	}
	return s
}

// newAutomaton returns the set of any texts that match an expression, or nil if that is invalid.
func newAutomaton(expr string, alphabet []rune) *pathSet {
	parsed, err := syntax.Parse(expr, syntax.Perl)
	if err != nil {
		return nil
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return nil
	}

	s := &pathSet{program: program, alphabet: alphabet, states: map[string]*pathState{}, none: &pathState{}}
	s.root = s.state([]uint32{uint32(program.Start)}, -1)
	return s
}

func (s *pathSet) isExact() bool { return !slices.ContainsFunc(s.program.Inst, isUnsupported) }

// isUnsupported reports whether an instruction tells apart characters that are not ASCII.
func isUnsupported(inst syntax.Inst) bool {
	return slices.ContainsFunc(inst.Rune, func(r rune) bool { return r > unicode.MaxASCII && r != unicode.MaxRune })
}

// follow returns the instructions at which the program stops without reading a character. at describes the position.
func (s *pathSet) follow(from []uint32, at syntax.EmptyOp) (stops []uint32) {
	seen := map[uint32]bool{}
	for pending := slices.Clone(from); len(pending) > 0; pending = pending[1:] {
		pc := pending[0]
		if seen[pc] {
			continue
		}
		seen[pc] = true
		switch inst := s.program.Inst[pc]; {
		case inst.Op == syntax.InstAlt || inst.Op == syntax.InstAltMatch:
			pending = append(pending, inst.Out, inst.Arg)
		case inst.Op == syntax.InstCapture || inst.Op == syntax.InstNop,
			inst.Op == syntax.InstEmptyWidth && syntax.EmptyOp(inst.Arg)&^at == 0:
			pending = append(pending, inst.Out)
		case inst.Op != syntax.InstFail:
			stops = append(stops, pc)
		}
	}
	slices.Sort(stops)
	return stops
}

func (s *pathSet) state(from []uint32, last rune) *pathState {
	if len(from) == 0 {
		return s.none
	}
	waiting := s.follow(from, 0)
	key := fmt.Sprint(waiting, last)
	if s.states[key] == nil {
		atEnd := s.follow(waiting, syntax.EmptyOpContext(last, -1))
		matches := slices.ContainsFunc(atEnd, func(pc uint32) bool { return s.program.Inst[pc].Op == syntax.InstMatch })
		s.states[key] = &pathState{id: len(s.states) + 1, waiting: waiting, last: last, matches: matches}
	}
	return s.states[key]
}

// step returns the state after the character at an index of the alphabet.
func (s *pathSet) step(from *pathState, index int) *pathState {
	if from.next == nil {
		s.expand(from)
	}
	return from.next[index]
}

// expand finds the successors of a state.
func (s *pathSet) expand(from *pathState) {
	from.next = make([]*pathState, len(s.alphabet))
	for _, kind := range []rune{'a', '/'} { // a word boundary sees only these two kinds of character
		ready := s.follow(from.waiting, syntax.EmptyOpContext(from.last, kind))
		var reached, previous []uint32
		next := s.none
		for i, c := range s.alphabet {
			if syntax.IsWordChar(c) != syntax.IsWordChar(kind) {
				continue
			}
			reached = reached[:0]
			for _, pc := range ready {
				if inst := &s.program.Inst[pc]; len(inst.Rune) > 0 && inst.MatchRune(c) {
					reached = append(reached, inst.Out)
				}
			}
			if !slices.Equal(reached, previous) { // most characters lead where their neighbour does
				previous = slices.Clone(reached)
				next = s.state(reached, kind)
			}
			from.next[i] = next
		}
	}
}

// has reports whether a path that findPath returned is in the set.
func (s *pathSet) has(path string) bool {
	at := s.root
	for _, c := range path[1:] {
		at = s.step(at, slices.Index(pathCharacters, c))
	}
	return at.matches
}

// findPath returns a shortest path that is in all of some sets and in none of the others, or "". If complete is false,
// the search gave up and there may be one.
func findPath(in, notIn []*pathSet) (path string, complete bool) {
	rest, found, complete := findText(in, notIn)
	if !found {
		return "", complete
	}
	return "/" + rest, true
}

// findText is like findPath for what follows the roots of the sets, which must have the same alphabet.
func findText(in, notIn []*pathSet) (text string, found, complete bool) {
	type position struct {
		text   string
		states []*pathState
	}
	sets := slices.Concat(in, notIn)
	var start position
	for _, s := range sets {
		start.states = append(start.states, s.root)
	}

	seen := map[string]bool{}
	for queue := []position{start}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		isInAll := !slices.ContainsFunc(at.states[:len(in)], func(s *pathState) bool { return !s.matches })
		if isInAll && !slices.ContainsFunc(at.states[len(in):], func(s *pathState) bool { return s.matches }) {
			return at.text, true, true
		}
		if len(seen) > maxPathSearch {
			return "", false, false
		}

		states := make([]*pathState, len(sets))
		var ids []byte
		for index, c := range sets[0].alphabet {
			ids = ids[:0]
			for i, s := range sets {
				states[i] = s.step(at.states[i], index)
				ids = binary.AppendUvarint(ids, uint64(states[i].id))
			}
			hopeless := slices.ContainsFunc(states[:len(in)], func(s *pathState) bool { return len(s.waiting) == 0 })
			if !hopeless && !seen[string(ids)] {
				seen[string(ids)] = true
				queue = append(queue, position{at.text + string(c), slices.Clone(states)})
			}
		}
	}
	return "", false, true
}

// isWithin reports whether it is certain that each path of s is in one of the others.
func (s *pathSet) isWithin(others ...*pathSet) bool {
	if !slices.ContainsFunc(others, func(other *pathSet) bool { return other.has(s.example) }) {
		return false
	}
	path, complete := findPath([]*pathSet{s}, others)
	return path == "" && complete
}

// mayMeet reports whether a path can be in both sets.
func (s *pathSet) mayMeet(other *pathSet) bool {
	if s.has(other.example) || other.has(s.example) {
		return true
	}
	path, complete := findPath([]*pathSet{s, other}, nil)
	return path != "" || !complete
}
