package rendering

import (
	"bytes"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// firstContent matches the first line that helm's messages cannot be: a separator, a comment, an item, JSON or a key in
// lower case.
var firstContent = lazy.Regexp(`(?m)^(---|#|[{\[]| *- | *["']?[a-z@][\w@-]*["']?:\s)`)

var startsWithLetter = lazy.Regexp(`^[\s.]*[A-Za-z]`)

// withoutProgress blanks what helm prints before its first document while it updates dependencies or pulls a chart. The
// lines stay, so that positions are those of the real output.
func withoutProgress(program string, output []byte) []byte {
	start := len(output)
	if at := firstContent().FindIndex(output); at != nil {
		start = at[0]
	}
	progress, manifests := output[:start], output[start:]

	startsWith := func(prefix string) bool { return bytes.HasPrefix(manifests, []byte(prefix)) }
	looksLikeHelm := startsWith("---") || startsWith("apiVersion:") || startsWith("# Source: ")
	fromHelm := looksLikeHelm || strings.TrimSuffix(filepath.Base(program), ".exe") == "helm"
	if !fromHelm || !startsWithLetter().Match(progress) { // a byte order mark or a directive belongs to the document
		return output
	}
	return append(bytes.Repeat([]byte("\n"), bytes.Count(progress, []byte("\n"))), manifests...)
}
