// Package textwrap measures text for a terminal and breaks it into lines.
package textwrap

import (
	"strings"

	"github.com/rivo/uniseg"

	"github.com/edsctl/edsctl/internal/base/escape"
)

// Width returns the number of columns that s takes. Colour sequences take none.
func Width(s string) int {
	for i := range len(s) {
		if s[i] >= ' ' && s[i] <= '~' {
			continue
		}
		if plain := escape.StripANSI(s); plain != s {
			return Width(plain)
		}
		return uniseg.StringWidth(s)
	}
	return len(s)
}

// Lines breaks s at spaces into lines of at most width columns. It never breaks a word, which may be an address or a
// path. A text that fits keeps its own spaces and line breaks.
func Lines(s string, width int) []string {
	if Width(s) <= width {
		return strings.Split(s, "\n")
	}
	var lines, words []string
	used := 0 // by the words and a space after each
	for word := range strings.FieldsSeq(s) {
		size := Width(word)
		if len(words) > 0 && used+size > width {
			lines = append(lines, strings.Join(words, " "))
			words = words[:0]
			used = 0
		}
		words = append(words, word)
		used += size + 1
	}
	return append(lines, strings.Join(words, " "))
}
