package skim

import (
	"bytes"
	"slices"
	"strings"
)

const (
	letterCount = 26 // their codes come first, from 1
	codeBits    = 5
	codeMask    = 1<<codeBits - 1
	windowMask  = 1<<(4*codeBits) - 1
)

// WordScanner finds any of many keys in a YAML or JSON text in one pass, without parsing it. It is safe for concurrent use.
//
// It compares letters and three signs, and ignores case and all other characters, except that a space ends a word. The word
// "cluster_name:" thus also matches `"clusterName" :`, and some text that is no key at all. The signs are "@", ":" for anything
// that ends a key, and "[" for a flow sequence or for what can come before one: an anchor, an alias, a tag or a comment. A word
// with a final ":" must not follow a letter, and any other word may be part of a longer one.
type WordScanner struct {
	codes [256]uint8 // 0 for a character that is ignored
	// isEnding and byEnding know the words by the codes of their last four characters.
	isEnding [windowMask + 1]bool
	byEnding map[uint][]string
	sets     [][]string
}

// NewWordScanner returns a scanner for some sets, in each of which the words are separated by spaces. A word needs at least four
// characters that count.
func NewWordScanner(sets ...string) *WordScanner {
	s := &WordScanner{byEnding: map[uint][]string{}}
	for i := range uint8(letterCount) {
		s.codes['a'+i] = i + 1
		s.codes['A'+i] = i + 1
	}
	for i, signs := range []string{"@", ":,}", "[&*!#"} {
		for _, sign := range signs {
			s.codes[sign] = letterCount + 1 + uint8(i)
		}
	}
	for _, set := range sets {
		var words []string
		for word := range strings.FieldsSeq(set) {
			words = append(words, s.add(word))
		}
		s.sets = append(s.sets, words)
	}
	return s
}

// add returns the codes of a word.
func (s *WordScanner) add(word string) string {
	var codes []byte
	var window uint
	for _, c := range []byte(word) {
		if s.codes[c] != 0 {
			codes = append(codes, s.codes[c])
			window = (window<<codeBits | uint(s.codes[c])) & windowMask
		}
	}
	s.isEnding[window] = true
	s.byEnding[window] = append(s.byEnding[window], string(codes))
	return string(codes)
}

// Match reports whether a text has all the words of one of the sets.
func (s *WordScanner) Match(text []byte) bool {
	found := map[string]bool{}
	isComplete := func(set []string) bool {
		return !slices.ContainsFunc(set, func(word string) bool { return !found[word] })
	}
	var window uint
	for i, c := range text {
		code := uint(s.codes[c])
		shift := (code + codeMask) >> codeBits * codeBits // 0 if the character is ignored; a branch here would be mispredicted often
		window = (window<<shift | code) & windowMask
		if !s.isEnding[window] || code == 0 {
			continue
		}
		for _, word := range s.byEnding[window] {
			if s.endsWith(text[:i+1], word) && !found[word] {
				found[word] = true
				if slices.ContainsFunc(s.sets, isComplete) {
					return true
				}
			}
		}
	}
	return false
}

// endsWith reports whether a text ends with the codes of a word.
func (s *WordScanner) endsWith(text []byte, word string) bool {
	at := len(text) - 1
	for i := len(word) - 2; i >= 0; i-- {
		for at--; at >= 0 && s.codes[text[at]] == 0; at-- {
			if text[at] <= ' ' && word[i] <= letterCount && word[i+1] <= letterCount {
				return false
			}
		}
		if at < 0 || s.codes[text[at]] != word[i] {
			return false
		}
	}
	switch text[len(text)-1] {
	case ',': // it ends a key only in a flow mapping, as in {a, b}
		before := bytes.TrimRight(text[:at], "\"' \t\r\n")
		return bytes.HasSuffix(before, []byte("{")) || bytes.HasSuffix(before, []byte(","))
	case ':', '}':
		return at == 0 || s.codes[text[at-1]] == 0 || s.codes[text[at-1]] > letterCount
	}
	return true
}
