package redact

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

var (
	// keyCharacters matches a whole run of the characters of hexadecimal, base64 and URL-safe keys.
	keyCharacters = lazy.Regexp(`[\w+/-]{12,}={0,2}`)
	longRun       = lazy.Regexp(`[A-Za-z\d]{12,}`)
	hexGroups     = lazy.Regexp(`[[:xdigit:]]{4,}(-[[:xdigit:]]{4,}){3,}`) // such as a UUID
	// identifier matches names such as http2MaxRequests and base64Escape.
	identifier = lazy.Regexp(`^[A-Za-z][a-z]*([A-Z][a-z]+)*\d{1,3}(xx)?([A-Z][a-z]{2,})+$`)
	// shift matches the places inside a word where random text changes between digits, lower and upper case.
	shift    = lazy.Regexp(`[a-z][A-Z]|[A-Za-z]\d|\d[A-Za-z]`)
	hostName = lazy.Regexp(`^[a-z\d-]+(\.[a-z\d-]+)+\.[a-z]{2,8}\b`)
)

// Generated returns a text without the words that look like generated keys.
func Generated(text string) string { return replaceSpans(text, findGenerated(text)) }

// findGenerated returns the words that look like generated keys. Each is whole, since a part of a key gives much of it away.
func findGenerated(text string) (found []span) {
	for _, m := range keyCharacters().FindAllStringIndex(text, -1) {
		if isGenerated(text[m[0]:m[1]]) && !hostName().MatchString(text[m[0]:]) {
			found = append(found, span{m[0], m[1]})
		}
	}
	return found
}

func isGenerated(word string) bool {
	isRandomRun := func(run string) bool { return lettersAndDigits().MatchString(run) && !identifier().MatchString(run) }
	if hexGroups().MatchString(word) || slices.ContainsFunc(longRun().FindAllString(word, -1), isRandomRun) {
		return true
	}

	// Base64 may have no long run between its punctuation, or no digit.
	const shortestKey = 20
	if len(word) < shortestKey {
		return false
	}
	mixedCase := word != strings.ToLower(word) && word != strings.ToUpper(word)
	padded := strings.HasSuffix(word, "=") && len(word)%4 == 0
	shiftsOften := len(shift().FindAllStringIndex(word, -1))*5 >= len(word)
	return mixedCase && (padded || shiftsOften)
}
