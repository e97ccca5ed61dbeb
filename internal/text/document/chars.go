package document

// byteSet is a set of bytes.
type byteSet [256]bool

func setOf(members string) (set byteSet) {
	for _, c := range []byte(members) {
		set[c] = true
	}
	return set
}

// skip returns the first offset from i on whose byte is not in the set.
func (s *byteSet) skip(src []byte, i int) int {
	for i < len(src) && s[src[i]] {
		i++
	}
	return i
}

// find returns the first offset from i on whose byte is in the set, or len(src).
func (s *byteSet) find(src []byte, i int) int {
	for i < len(src) && !s[src[i]] {
		i++
	}
	return i
}

const (
	letters      = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	alphanumeric = "0123456789" + letters
)

var (
	blanks     = setOf(" \t")
	lineBreaks = setOf("\r\n")
	whitespace = setOf(" \t\r\n")
	digits     = setOf("0123456789")
	hexDigits  = setOf("0123456789abcdefABCDEF")
)

// endOfText is the control character EOT. In several places Envoy cannot tell it from the end of a YAML file.
const endOfText = 0x04

// byteAt returns src[i], or endOfText past the end.
func byteAt(src []byte, i int) byte {
	if i < len(src) {
		return src[i]
	}
	return endOfText
}

// afterBreak returns the offset after the LF, CR or CRLF at i.
func afterBreak(src []byte, i int) int {
	if src[i] == '\r' && byteAt(src, i+1) == '\n' {
		return i + 2
	}
	return i + 1
}
