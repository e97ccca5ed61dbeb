package capture

import (
	"bytes"
	"regexp"
	"sync"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// progressRow matches one update of curl's progress meter. The last column has a fixed width, because the response can
// continue right after it.
var progressRow = sync.OnceValue(func() *regexp.Regexp {
	const size, clock = ` +\d[\d.]*[kMGTP]?`, ` +[-\d]+:[-\d]{2}:[-\d]{2}`
	return regexp.MustCompile(`\r? {0,2}\d{1,3}(` + size + `){7}(` + clock + `){3}( [ \d.]{4}[\dkMGTP]|` + size + `)`)
})

// withoutProgress removes the updates of curl's meter. With 2>&1 they can be anywhere, even inside a word of the response.
func withoutProgress(text []byte) []byte {
	head := text[:min(len(text), maxSurroundings)]
	if !bytes.Contains(head, []byte("% Total")) && !bytes.Contains(head, []byte("--:--:--")) {
		return text
	}

	var out []byte
	rows, from := progressRow().FindAllIndex(text, -1), 0
	for i, row := range rows {
		out = append(out, text[from:row[0]]...)
		from = row[1]

		isLast := i == len(rows)-1
		midLine := len(out) > 0 && out[len(out)-1] != '\n'
		if isLast && midLine && bytes.HasPrefix(text[from:], []byte("\n")) {
			from++ // the meter's own line break, in the middle of a line of the response
		}
	}
	return append(out, text[from:]...)
}

// lateMessage matches what curl -v prints once the response has begun.
var lateMessage = lazy.Regexp(`(\* (Closing connection|shutting down connection|Connection #\d+ to host )[^\n]*|[{}] \[\d+ bytes data\]\r?)\n`)

// withoutLateMessages removes the messages of curl -v that can be inside the response.
func withoutLateMessages(text []byte) []byte {
	if !bytes.Contains(text[:min(len(text), maxSurroundings)], []byte("< HTTP/")) {
		return text
	}
	return lateMessage().ReplaceAll(text, nil)
}
