package document

import (
	"bytes"
	"fmt"
	"strconv"
)

var minusSigns = setOf("-")

// numberEnd returns the end of the longest prefix of -*D+(.D+)?([eE][+-]?D+)? at i. Envoy takes that much for a number,
// complete or not, and quotes it in its error.
func numberEnd(src []byte, i int) int {
	i = digits.skip(src, minusSigns.skip(src, i))
	if digits[src[i-1]] && byteAt(src, i) == '.' {
		i = digits.skip(src, i+1)
	}
	if e := byteAt(src, i); digits[src[i-1]] && (e == 'e' || e == 'E') {
		if sign := byteAt(src, i+1); sign == '+' || sign == '-' {
			i++
		}
		i = digits.skip(src, i+1)
	}
	return i
}

// numberError returns Envoy's reason to reject a number, or "".
func numberError(text []byte) string {
	const float64Digits = 308 // an integer of this length cannot overflow
	magnitude := bytes.TrimPrefix(text, []byte("-"))
	switch whole := digits.skip(magnitude, 0); {
	case len(magnitude) == 0:
		return "expected a number"
	case whole > 1 && magnitude[0] == '0':
		return "number cannot have extraneous leading zero"
	case whole == len(magnitude) && whole <= float64Digits:
		return ""
	case bytes.HasSuffix(text, []byte(".")):
		return "number cannot have trailing period"
	}
	if _, err := strconv.ParseFloat(string(text), 64); err != nil {
		return fmt.Sprintf("invalid number: '%s'", text)
	}
	return ""
}

// number reads a number, which must end its entry or the text.
func (p *jsonParser) number() (uint32, bool) {
	start, end := p.pos, numberEnd(p.src, p.pos)
	p.pos = end
	switch reason := numberError(p.src[start:end]); {
	case reason != "":
		return 0, p.fail(start, reason)
	case end == len(p.src) || entryEnds[p.peek()]:
		return p.doc.nodes.add(record{start: uint32(start), end: uint32(end), kind: Scalar, raw: true}), true
	case p.pos == len(p.src):
		return 0, p.failEOF()
	}
	return 0, p.fail(p.pos, fmt.Sprintf("unexpected character: '%s'", p.char()))
}
