package document

import (
	"fmt"
	"strconv"
	"unicode/utf8"
)

// Parsing only measures plain and quoted scalars. Their text is built by unfold when somebody asks for it.

var (
	blockPlainStops = setOf(":#\r\n\x00")
	flowPlainStops  = setOf(":#\r\n\x00,?[]{}")
	quotedStops     = setOf("'\"\\\r\n\x00")
)

const tabInIndentation = "illegal tab when looking for indentation"

// plainStop returns the first offset from i on where a plain scalar ends, its line ends, or a NUL is.
func (c *cursor) plainStop(i int) int {
	stops := &blockPlainStops
	if c.inFlow() {
		stops = &flowPlainStops
	}

	for from := i; ; i++ {
		i = stops.find(c.src, i)
		switch c.at(i) {
		case ':':
			if c.separatedAt(i + 1) {
				return i
			}
			if c.inFlow() && entryEnds[c.src[i+1]] {
				return i
			}
		case '#':
			if i > from && blanks[c.src[i-1]] {
				return i - 1
			}
		default:
			return i
		}
	}
}

// measurePlain returns the end of a plain scalar's text and where reading stopped. dedent is set when it stopped at a
// line that is not indented past margin.
func (c *cursor) measurePlain(margin int) (end, resume int, raw, dedent bool) {
	if c.inFlow() {
		margin = -1
	}

	end = c.pos
	for from, i := c.pos, c.stop; ; from, i = i, c.plainStop(i) {
		last := i
		for last > from && blanks[c.src[last-1]] {
			last--
		}
		if last > from {
			end, raw = last, from == c.pos
		}

		if c.at(i) == 0 { // outside quotes, Envoy reads a NUL as a backslash
			_, i = c.escape(i)
			end, raw = i, false
			continue
		}
		if !lineBreaks[c.at(i)] {
			return end, i, raw, false
		}

		for lineBreaks[c.at(i)] {
			for i = c.nextLine(i); blanks[c.at(i)]; i++ {
				if c.src[i] == '\t' && i-c.lineStart <= margin {
					c.fail(i, tabInIndentation)
				}
			}
		}

		switch {
		case c.at(i) == '#':
			return end, i - 1, raw, false // the white space before a comment is not part of the scalar
		case i-c.lineStart <= margin:
			return end, i, raw, true
		case c.markerAt(i):
			return end, i, raw, false
		}
	}
}

// measureQuoted returns the end of a quoted scalar.
func (c *cursor) measureQuoted() (end int, raw bool) {
	quote, lineText := c.src[c.pos], c.pos+1
	raw = true
	for i := c.stop; i < len(c.src); i = quotedStops.find(c.src, i) {
		switch b := c.src[i]; {
		case b == quote && (quote == '"' || c.at(i+1) != quote):
			return i + 1, raw
		case b == escapeByte(quote) && !lineBreaks[c.at(i+1)]:
			_, i = c.escape(i)
			raw = false
		case lineBreaks[b]:
			i = blanks.skip(c.src, c.nextLine(i))
			lineText, raw = i, false
			if c.markerAt(i) {
				c.fail(i, "illegal document indicator in scalar")
			}
		default:
			i++
		}
	}
	if lineText < len(c.src) { // Envoy does not miss the closing quote when the last line is empty
		c.fail(len(c.src), "illegal EOF in scalar")
	}
	return len(c.src), false
}

// escapeByte returns the byte that begins an escape sequence inside the given quotes; quote is 0 for no quotes.
func escapeByte(quote byte) byte {
	if quote == '"' {
		return '\\'
	}
	return quote
}

// yamlEscapes are the fixed escape sequences of YAML 1.2, section 5.7. Envoy yields \N and \_ as single Latin-1 bytes.
var yamlEscapes = [256]string{
	'0': "\x00", 'a': "\a", 'b': "\b", 't': "\t", '\t': "\t", 'n': "\n", 'v': "\v", 'f': "\f", 'r': "\r", 'e': "\x1b",
	' ': " ", '"': `"`, '\'': "'", '\\': `\`, '/': "/", 'N': "\x85", '_': "\xa0", 'L': "\u2028", 'P': "\u2029",
}

// hexEscapeWidths are the numbers of digits after \x, \u and \U.
var hexEscapeWidths = [256]uint8{'x': 2, 'u': 4, 'U': 8}

// escape returns the text and the end of the escape sequence at i. After an error that is the end of the source.
func (c *cursor) escape(i int) (text string, end int) {
	letter := c.at(i + 1)
	end = i + 2 + int(hexEscapeWidths[letter])
	if text := yamlEscapes[letter]; text != "" {
		return text, end
	}
	code, err := strconv.ParseUint(string(c.src[min(i+2, len(c.src)):min(end, len(c.src))]), 16, 32)
	switch {
	case end == i+2:
		c.fail(end, "unknown escape character: "+string([]byte{letter}))
	case err != nil || end > len(c.src):
		c.fail(end, "bad character found while scanning hex number")
	case !utf8.ValidRune(rune(code)):
		c.fail(end, fmt.Sprintf("invalid unicode: %d", code))
	default:
		return string(rune(code)), end
	}
	return "", len(c.src)
}

// unfold writes the text of a valid plain or quoted scalar that reaches from c.pos to the end of c.src.
func (c *cursor) unfold(style Style, out *textBuilder) {
	i, quote := c.pos, byte(0)
	if style != Plain {
		i, quote = i+1, c.src[i]
	}
	for i < len(c.src) {
		next := i + 1
		switch b := c.src[i]; {
		case whitespace[b]:
			if next = blanks.skip(c.src, i); lineBreaks[c.at(next)] {
				next = c.foldBreaks(next, " ", out)
			} else {
				out.copy(c.src, i, next)
			}
		case b == quote && next == len(c.src):
		case b != escapeByte(quote):
			out.copy(c.src, i, next)
		case lineBreaks[c.at(next)]:
			out.writeEscaped("", i, next)
			next = c.foldBreaks(next, "", out)
		default:
			var text string
			text, next = c.escape(i)
			out.writeEscaped(text, i, next)
		}
		i = next
	}
	out.limitFinalNewlines(1)
}

// foldBreaks reads the white space that begins with the line break at i and returns its end. It writes a newline for
// each empty line, or joiner if there is none.
func (c *cursor) foldBreaks(i int, joiner string, out *textBuilder) int {
	for {
		next := blanks.skip(c.src, afterBreak(c.src, i))
		if !lineBreaks[c.at(next)] {
			out.write(joiner, i, next)
			return next
		}
		out.write("\n", i, next)
		i, joiner = next, ""
	}
}
