package document

import (
	"bytes"
	"sort"
)

// NoBreakSpace looks like a space, but is not white space in YAML or JSON. Text that is copied from a web page often has some.
const NoBreakSpace = "\u00a0"

// Culprit returns the offset of the tab or no-break space that causes a text's error, which errorOf describes. Those in comments
// and strings are harmless, so it looks for the first one whose replacement with a space changes the error.
func Culprit[E comparable](src []byte, blank string, errorOf func(text []byte) E) (offset int, found bool) {
	count := bytes.Count(src, []byte(blank))
	if count == 0 {
		return 0, false
	}

	original := errorOf(src)
	changesError := func(last int) bool {
		return errorOf(bytes.Replace(src, []byte(blank), []byte(" "), last+1)) != original
	}
	if !changesError(count - 1) {
		return 0, false
	}

	end := 0
	for range sort.Search(count-1, changesError) + 1 {
		end += bytes.Index(src[end:], []byte(blank)) + len(blank)
	}
	return end - len(blank), true
}
