// Package lazy keeps work out of package initialization, which every command pays for.
package lazy

import (
	"bytes"
	"regexp"
	"slices"
	"sync"
)

// Regexp returns a function that compiles the pattern on its first call. Like regexp.MustCompile, it panics if the pattern is invalid.
func Regexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// Matcher returns a test for a pattern that only matches texts with one of some words. It looks for those first, which is many
// times faster in a large text.
func Matcher(pattern string, words ...string) func(text []byte) bool {
	compiled := Regexp(pattern)
	return func(text []byte) bool {
		hasWord := slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(text, []byte(word)) })
		return hasWord && compiled().Match(text)
	}
}
