package escape

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

var ansiSequence = lazy.Regexp(`\x1b(\[[0-?]*[ -/]*[@-~]|\][^\a\x1b\n]*(\a|\x1b\\)|\(B)`)

// StripANSI removes the sequences that set colours, move the cursor or set the window title.
func StripANSI(s string) string {
	if !strings.Contains(s, "\x1b") {
		return s
	}
	return ansiSequence().ReplaceAllString(s, "")
}
