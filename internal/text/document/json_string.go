package document

import (
	"fmt"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// jsonEscapes are the escape sequences of one letter.
var jsonEscapes = map[byte]byte{
	'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t', '\'': '\'',
}

// str reads a string.
func (p *jsonParser) str(quote byte) (uint32, bool) {
	start := p.pos
	r := record{start: uint32(start), kind: Scalar, style: DoubleQuoted, raw: true}
	if quote == '\'' {
		r.style = SingleQuoted
	}
	p.pos++
	ascii := true
	for p.pos < len(p.src) {
		switch c := p.src[p.pos]; {
		case c == quote:
			if !ascii && !utf8.Valid(p.src[start:p.pos]) {
				return 0, p.fail(p.pos+1, "Invalid UTF-8 string")
			}
			p.pos++
			r.end = uint32(p.pos)
			return p.doc.nodes.add(r), true
		case c == '\\':
			r.raw = false
			if _, ok := p.escape(); !ok {
				return 0, false
			}
		default:
			ascii = ascii && c < utf8.RuneSelf
			p.pos++
		}
	}
	return 0, p.failEOF()
}

// escape passes an escape sequence and returns its character.
func (p *jsonParser) escape() (rune, bool) {
	p.pos++
	if p.pos == len(p.src) {
		return 0, p.failEOF()
	}
	c := p.src[p.pos]
	p.pos++
	if e, ok := jsonEscapes[c]; ok {
		return rune(e), true
	}
	if c != 'u' && c != 'U' {
		p.pos--
		shown := p.char()
		p.pos++
		return 0, p.fail(p.pos, fmt.Sprintf("invalid escape char: '%s'", shown))
	}
	unit := p.codeUnit()
	switch {
	case !utf16.IsSurrogate(unit):
	case unit >= firstLowSurrogate:
		p.fail(p.pos, "unpaired low surrogate")
	case p.expect(`\u`):
		if unit = utf16.DecodeRune(unit, p.codeUnit()); unit == utf8.RuneError {
			p.fail(p.pos, "invalid low surrogate")
		}
	}
	return unit, p.err == nil
}

const firstLowSurrogate = 0xDC00

// codeUnit reads the four digits after \u. It returns 0 after an error.
func (p *jsonParser) codeUnit() rune {
	if len(p.src)-p.pos < 4 {
		p.failEOF()
		return 0
	}
	p.pos += 4
	unit, err := strconv.ParseUint(string(p.src[p.pos-4:p.pos]), 16, 16)
	if err != nil {
		p.fail(p.pos, "invalid Unicode escape")
	}
	return rune(unit)
}

// decodeJSONString returns the text of a string that was read before, and where it comes from.
func decodeJSONString(src []byte, start, end int, pieces *[]piece) []byte {
	out := textBuilder{pieces: pieces}
	p := jsonParser{src: src[:end-1], pos: start + 1}
	for p.pos < len(p.src) {
		from := p.pos
		if p.src[from] == '\\' {
			c, _ := p.escape()
			out.write(string(c), from, p.pos)
			continue
		}
		for p.pos < len(p.src) && p.src[p.pos] != '\\' {
			p.pos++
		}
		out.copy(src, from, p.pos)
	}
	return out.text
}
