// Package skim answers questions about a text without parsing it. The workspace uses it to choose the files that are worth parsing,
// and for templates, which cannot be parsed.
package skim

import (
	"bytes"
	"slices"
	"strings"
)

// IsSeparator reports whether a character ends a word in YAML or JSON.
func IsSeparator(c rune) bool { return c <= ' ' || strings.ContainsRune(`"',{}[]\`, c) }

// ContainsAny reports whether a text has one of some strings.
func ContainsAny(text []byte, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return bytes.Contains(text, []byte(part)) })
}

// ContainsWord reports whether a text has a word between separators.
func ContainsWord(text []byte, word string) bool {
	for start := 0; word != ""; start++ {
		i := bytes.Index(text[start:], []byte(word))
		if i < 0 {
			return false
		}

		start += i
		end := start + len(word)
		startsWord := start == 0 || IsSeparator(rune(text[start-1]))
		endsWord := end == len(text) || IsSeparator(rune(text[end]))
		if startsWord && endsWord {
			return true
		}
	}
	return false
}
