package decode

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// floatStringsSince is the first minor version of Envoy whose reader takes numbers in strings in floating point.
const floatStringsSince = 37

// number is a whole number with its sign.
type number struct {
	abs uint64
	neg bool
}

// bits is the number in two's complement.
func (n number) bits() uint64 {
	if n.neg {
		return -n.abs
	}
	return n.abs
}

// interval is the whole numbers from -below to above.
type interval struct{ below, above uint64 }

func (r interval) has(n number) bool {
	if n.neg {
		return n.abs <= r.below
	}
	return n.abs <= r.above
}

// spelling is how a number is written.
type spelling uint8

const (
	malformed spelling = iota
	decimal            // a sign and digits that fit 64 bits
	floating           // any other number, infinities and NaN included
)

// literal is what a text says as a number, whichever field it is meant for.
type literal struct {
	spelling spelling
	whole    number // exact if decimal; otherwise float without its fraction, where that fits
	float    float64
}

func literalOf(text string) literal {
	if n, err := atoi(text); err == nil {
		f := float64(n.abs)
		if text[0] == '-' { // not n.neg, because -0 keeps its sign
			f = -f
		}
		return literal{decimal, n, f}
	}
	if f, ok := ParseDouble(text); ok {
		return literal{floating, number{uint64(math.Abs(f)), f < 0}, f}
	}
	return literal{}
}

func (l literal) finite() bool {
	return l.spelling != malformed && !math.IsInf(l.float, 0) && !math.IsNaN(l.float)
}

// numberKind says which numbers a kind of field takes and how it stores them. The ranges are those of integer fields.
type numberKind struct {
	wire   protowire.Type
	encode func([]byte, literal) []byte
	exact  interval // decimal spellings that are read without rounding
	lo, hi float64  // the range for all other spellings
	holds  interval // narrower than exact for 32 bits, whose overflow has an error text of its own
}

var numberKinds = [protoreflect.Sint64Kind + 1]numberKind{
	protoreflect.Int32Kind:  {protowire.VarintType, appendInteger, signed64, -(1 << 53), 1 << 53, interval{-math.MinInt32, math.MaxInt32}},
	protoreflect.Int64Kind:  {protowire.VarintType, appendInteger, signed64, -(1 << 53), 1 << 53, signed64},
	protoreflect.Uint32Kind: {protowire.VarintType, appendInteger, unsigned64, 0, 1 << 54, interval{0, math.MaxUint32}},
	protoreflect.Uint64Kind: {protowire.VarintType, appendInteger, unsigned64, 0, 1 << 54, unsigned64},
	protoreflect.FloatKind:  {wire: protowire.Fixed32Type, encode: appendFloat},
	protoreflect.DoubleKind: {wire: protowire.Fixed64Type, encode: appendDouble},
}

var signed64, unsigned64 = interval{-math.MinInt64, math.MaxInt64}, interval{0, math.MaxUint64}

func appendInteger(b []byte, l literal) []byte { return protowire.AppendVarint(b, l.whole.bits()) }

func appendFloat(b []byte, l literal) []byte {
	return protowire.AppendFixed32(b, math.Float32bits(float32(l.float)))
}

func appendDouble(b []byte, l literal) []byte {
	return protowire.AppendFixed64(b, math.Float64bits(l.float))
}

// numberValue reads a value for a numeric field; ok is false when a problem was reported.
func (d *Decoder) numberValue(v envoyjson.Value, kind *numberKind) (l literal, ok bool) {
	refuse := func(cause, format string, args ...any) (literal, bool) {
		d.typeError(v.Node, d.fieldName()+" "+fmt.Sprintf(format, args...), cause)
		if d.isReading("overprovisioning_factor") {
			d.Problems[len(d.Problems)-1].Hint = factorHint(v.Text)
		}
		return literal{}, false
	}

	quoted, integer := v.Kind == envoyjson.String, kind.wire == protowire.VarintType
	switch {
	case v.Broken && d.brokenNumber(v):
		return l, false
	case quoted:
		v.Text, ok = d.validText(v)
		if !ok {
			return l, false
		}
	case v.Kind != envoyjson.Number:
		return refuse("expected number or string", "must be a number")
	}

	const nonNumber = "non-number characters in quoted number"
	l = literalOf(v.Text)
	switch {
	case integer && l.spelling == decimal && kind.exact.has(l.whole):
	case integer && strings.ContainsAny(v.Text, asciiSpace), !integer && l.spelling == malformed:
		return refuse(nonNumber, "must be a number, not %q", v.Text)
	case kind.wire == protowire.Fixed32Type && l.finite() && math.IsInf(float64(float32(l.float)), 0):
		return refuse("float out of range", "is out of range")
	case !integer:
		return l, true
	case quoted && d.EnvoyVersion < floatStringsSince:
		return refuse(nonNumber, "must be a whole number, not %q", v.Text)
	case !l.finite():
		return refuse("invalid number: '"+v.Text+"'", "must be a number, not %q", v.Text)
	case l.float < kind.lo || l.float > kind.hi:
		return refuse("JSON number out of range for int", "is out of range: %s", v.Text)
	case l.float != math.Trunc(l.float):
		return refuse("expected integer, but JSON number had fractional part", "must be a whole number, not %s", v.Text)
	}

	writtenInQuotes := quoted && !v.Plain
	if l.spelling == decimal || writtenInQuotes {
		d.unusualNumber(v, l.whole)
	}
	switch {
	case kind.holds.has(l.whole):
		return l, true
	case kind.holds.below == 0:
		return refuse("integer out of range", "is out of range: %d is more than %d", l.whole.abs, kind.holds.above)
	}
	return refuse("integer out of range", "is out of range")
}

// unusualNumber reports numbers that Envoy reads and other readers of the same text refuse or read otherwise.
func (d *Decoder) unusualNumber(v envoyjson.Value, n number) {
	text := v.Text
	if v.Plain {
		text = v.Raw
	}

	digits := strings.TrimLeft(text, "+-")
	if len(digits) < 2 || digits[0] != '0' {
		return
	}
	switch digits[1] {
	case '.', 'e', 'E':
		return
	case 'x', 'X':
		if v.Plain { // every YAML reader takes it as hexadecimal
			return
		}
	}

	sign := ""
	if n.neg {
		sign = "-"
	}
	p := d.problem(v.Node, "json-lenient", "Envoy reads %s as %s%d, but other readers may not", text, sign, n.abs)
	suggest(&p, fmt.Sprintf("%s%d", sign, n.abs))
	p.Misread = true
	d.add(p)
}

var errNoNumber = errors.New("not a number")

// atoi is absl::SimpleAtoi without its leniency towards blanks: an optional sign and decimal digits.
func atoi(s string) (number, error) {
	neg := strings.HasPrefix(s, "-")
	digits := s
	if neg || strings.HasPrefix(s, "+") {
		digits = s[1:]
	}
	if digits == "" || digits[0] < '0' || digits[0] > '9' {
		return number{}, errNoNumber
	}
	u, err := strconv.ParseUint(digits, 10, 64)
	return number{abs: u, neg: neg && u != 0}, err
}

// asciiSpace is what absl::ascii_isspace takes for white space.
const asciiSpace = " \t\n\v\f\r"

// ParseDouble is absl::SimpleAtod: decimal or hexadecimal floating point, an optional sign, white space around it. Not a number
// may have a sign too, and characters that tell its payload.
func ParseDouble(s string) (float64, bool) {
	s = strings.Trim(s, asciiSpace)
	if isNaN(s) {
		return math.NaN(), true
	}
	if strings.Contains(s, "_") || strings.HasPrefix(s, "+-") {
		return 0, false
	}
	unsigned := strings.TrimLeft(s, "+-")
	if len(s)-len(unsigned) > 1 {
		return 0, false
	}
	if strings.HasPrefix(unsigned, "0x") || strings.HasPrefix(unsigned, "0X") {
		if !strings.ContainsAny(unsigned, "pP") {
			s += "p0"
		}
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil && !errors.Is(err, strconv.ErrRange) {
		return 0, false
	}
	return f, true
}

// isNaN tells whether absl::from_chars takes a text for not a number: "nan" or "nan(payload)" in any case.
func isNaN(s string) bool {
	if strings.HasPrefix(s, "-") || strings.HasPrefix(s, "+") {
		s = s[1:]
	}
	if len(s) < 3 || !strings.EqualFold(s[:3], "nan") {
		return false
	}

	payload, hasPayload := strings.CutPrefix(s[3:], "(")
	if !hasPayload {
		return len(s) == 3
	}
	payload, closed := strings.CutSuffix(payload, ")")
	const wordCharacters = "_0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	return closed && strings.Trim(payload, wordCharacters) == ""
}
