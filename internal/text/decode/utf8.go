package decode

import (
	"fmt"
	"math/bits"
	"strings"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// validText is the text of a string as Envoy keeps it; see rewritten. It is false when the reader refuses it.
func (d *Decoder) validText(v envoyjson.Value) (string, bool) {
	if utf8.ValidString(v.Text) {
		return v.Text, true
	}
	return d.repaired(v.Node, d.fieldName(), v.Text)
}

// validKey is validText for the key of a map.
func (d *Decoder) validKey(e entry) []byte {
	if utf8.Valid(e.raw) {
		return e.raw
	}
	text, _ := d.repaired(e.key, "a key of "+d.fieldName(), e.text())
	return []byte(text)
}

// repaired reports bytes that are not valid UTF-8 and returns what becomes of them.
func (d *Decoder) repaired(n document.Node, what, text string) (string, bool) {
	text, ok := rewritten(text)
	if !ok {
		d.typeError(n, what+" is not valid UTF-8", "Invalid UTF-8 string")
		return "", false
	}
	d.add(d.problem(n, "invalid-utf8", "%s is not valid UTF-8: Envoy replaces the invalid bytes with spaces", what))
	return text, true
}

// unknownUTF8 reports a text that the reader refuses in what it passes over.
func (d *Decoder) unknownUTF8(n document.Node, text string) {
	if _, ok := rewritten(text); !ok {
		d.typeError(n, fmt.Sprintf("%q is not valid UTF-8", text), "Invalid UTF-8 string")
	}
}

// rewritten is a string of YAML after its way through JSON, whose writer is less strict than its reader. The writer
// (json/internal/writer.cc) puts a blank in the place of bytes that are no character, and passes on a surrogate or
// a character in more bytes than it needs, unless it is one that it escapes. These the reader refuses: false.
func rewritten(s string) (string, bool) {
	if utf8.ValidString(s) {
		return s, true
	}
	var b strings.Builder
	for s != "" {
		c, n := utf8.DecodeRuneInString(s)
		if c == utf8.RuneError && n == 1 {
			if c, n = looseRune(s); c != ' ' && !isEscaped(c) {
				return "", false
			}
		}
		b.WriteRune(c)
		s = s[n:]
	}
	return b.String(), true
}

// looseRune decodes a character, overlong forms and surrogates included. Anything else is a blank, which also swallows
// the byte that interrupts a sequence.
func looseRune(s string) (c rune, n int) {
	size := bits.LeadingZeros8(^s[0])
	if size < 2 || size > utf8.UTFMax {
		return ' ', 1
	}
	s = s[:min(size, len(s))]
	c = rune(s[0] & (0x7F >> size))
	for n = 1; n < len(s) && !utf8.RuneStart(s[n]); n++ {
		c = c<<6 | rune(s[n]&0x3F)
	}
	if n < size || c > utf8.MaxRune {
		return ' ', min(n+1, len(s))
	}
	return c, n
}

// isEscaped tells whether the writer escapes a character.
func isEscaped(c rune) bool {
	return c < ' ' || c == '"' || c == '\\' || c == '<' || c == '>' || c >= 0x7F && c < 0xA0 || c == 0xAD
}
