// Package re2 predicts what RE2, the library behind Envoy's regular expressions, does with a pattern.
package re2

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// DefaultLimit is the largest program size that Envoy accepts by default.
const DefaultLimit = 100

// Encoding is how RE2 reads the pattern and the text.
type Encoding int

// The encodings.
const (
	UTF8 Encoding = iota
	Latin1
)

// ProgramSize estimates the number of instructions that RE2 compiles a pattern to. An invalid pattern is a *syntax.Error.
// Go's compiler has the same syntax and produces nearly the same graph, so its instructions are priced as RE2 stores them.
func ProgramSize(pattern string, encoding Encoding) (int, error) {
	if encoding == Latin1 {
		var runes []rune
		for _, b := range []byte(pattern) {
			runes = append(runes, rune(b))
		}
		pattern = string(runes)
	}
	tree, err := syntax.Parse(strings.NewReplacer(`\\`, `\\`, `\C`, `[\x00-\x7f]`).Replace(pattern), syntax.Perl) // Go lacks \C
	if err != nil {
		return 0, err
	}
	size := 3 // an instruction that fails, and a loop that skips to the start of a match
	if tree.Op == syntax.OpConcat && tree.Sub[0].Op == syntax.OpBeginText && tree.Sub[1].Op == syntax.OpLiteral {
		tree.Sub = tree.Sub[2:] // compared directly
	} else if removeAnchor(tree, syntax.OpBeginText) {
		size = 1
	}
	removeAnchor(tree, syntax.OpEndText)
	program, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return 0, err
	}
	return size + encoding.price(program), nil
}

// removeAnchor removes an anchor at its end of the pattern, which RE2 keeps as a flag.
func removeAnchor(tree *syntax.Regexp, anchor syntax.Op) bool {
	isSequence := tree.Op == syntax.OpConcat || tree.Op == syntax.OpCapture
	switch {
	case tree.Op == anchor:
		tree.Op = syntax.OpEmptyMatch
		return true
	case !isSequence || len(tree.Sub) == 0:
		return false
	case anchor == syntax.OpBeginText:
		return removeAnchor(tree.Sub[0], anchor)
	}
	return removeAnchor(tree.Sub[len(tree.Sub)-1], anchor)
}

// price counts the instructions. RE2 stores the branches of a choice as a list, so a choice itself is free, but a branch
// costs a jump if something else leads to the same place.
func (e Encoding) price(program *syntax.Prog) (size int) {
	target := func(i uint32) uint32 {
		for program.Inst[i].Op == syntax.InstNop {
			i = program.Inst[i].Out
		}
		return i
	}

	arrivals, branches := make([]int, len(program.Inst)), make([]int, len(program.Inst))
	arrivals[target(uint32(program.Start))]++
	for _, inst := range program.Inst {
		switch inst.Op {
		case syntax.InstFail, syntax.InstNop:
			continue
		case syntax.InstAlt, syntax.InstAltMatch:
			arrivals[target(inst.Arg)]++
			branches[target(inst.Arg)]++
			branches[target(inst.Out)]++
		case syntax.InstMatch, syntax.InstCapture, syntax.InstEmptyWidth:
			size++
		default:
			size += e.priceClass(inst)
		}
		arrivals[target(inst.Out)]++
	}

	for i, n := range arrivals {
		if n > 1 {
			size += branches[i]
		}
	}
	return size
}

// priceClass counts the ranges of bytes that an instruction needs to match its characters.
func (e Encoding) priceClass(class syntax.Inst) (size int) {
	ranges := class.Rune
	if len(ranges) == 1 {
		first := ranges[0]
		ranges = []rune{first, first}
		for r := unicode.SimpleFold(first); r != first && class.MatchRune(r); r = unicode.SimpleFold(r) {
			ranges = append(ranges, r, r)
		}
	}
	folded := true // RE2 can ignore the case of ASCII letters at no cost
	for letter := 'a'; letter <= 'z'; letter++ {
		folded = folded && class.MatchRune(letter) == class.MatchRune(unicode.ToUpper(letter))
	}
	for r := range slices.Chunk(ranges, 2) {
		switch low, high := r[0], r[1]; {
		case folded && low >= 'A' && high <= 'Z', e == Latin1 && low > unicode.MaxLatin1:
		case e == Latin1 || high < utf8.RuneSelf:
			size++
		case low < utf8.RuneSelf && high == unicode.MaxRune:
			size += 7 // ASCII, and the first and further bytes of the three longer sequences
		default:
			size += utf8.RuneLen(low)
		}
	}
	return size
}
