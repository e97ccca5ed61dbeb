package phrase

import (
	"strconv"
	"strings"
)

// Facts divides a message into its answer and the further facts, which text reports put on lines of their own. A message separates
// them with semicolons, so that it is one line in JSON and in logs. A semicolon in brackets or quotes separates nothing.
func Facts(message string) (answer string, further []string) {
	var facts []string
	start := 0
	for i := 0; i < len(message); i++ {
		if strings.HasPrefix(message[i:], "; ") {
			facts = append(facts, message[start:i])
			start = i + len("; ")
		}
		i = endOfEnclosed(message, i)
	}

	facts = append(facts, message[start:])
	return facts[0], facts[1:]
}

// Whole prepares a name or a client's error for a message. It quotes the text if Facts might otherwise divide it.
func Whole(text string) string {
	if strings.Contains(text, "; ") {
		return strconv.Quote(text)
	}
	return text
}

var closers = map[byte]byte{'(': ')', '[': ']', '{': '}', '"': '"', '`': '`', '\'': '\''}

// endOfEnclosed returns the index of the bracket or quote that closes the one at start. If none opens there, it returns start.
func endOfEnclosed(text string, start int) int {
	opener := text[start]
	closer, opens := closers[opener]
	isApostrophe := opener == '\'' && start > 0 && text[start-1] != ' '
	if !opens || isApostrophe {
		return start
	}

	depth := 1
	for i := start + 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case closer:
			depth--
		case opener:
			depth++
		}
		if depth == 0 {
			return i
		}
	}
	return len(text)
}
