package console

import (
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/textwrap"
)

// wrappingWriter breaks long lines between words, because a terminal would break them inside a word or a flag.
type wrappingWriter struct {
	terminal io.Writer
	width    func() int // a window can be resized during a watch
}

func (w wrappingWriter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.terminal, wrapMessages(string(p), w.width())); err != nil {
		return 0, err
	}
	return len(p), nil
}

const noteIndent = "      " // as wide as "note: "

// wrapMessages wraps only complete lines, so progress bars and prompts stay as they are.
func wrapMessages(text string, width int) string {
	var wrapped strings.Builder
	for line := range strings.Lines(text) {
		message, isComplete := strings.CutSuffix(line, "\n")
		words := strings.TrimPrefix(message, noteIndent)
		if isComplete && textwrap.Width(message) > width && !mustStayWhole(words) {
			indent := strings.TrimSuffix(message, words)
			line = indent + strings.Join(textwrap.Lines(words, width-len(noteIndent)), "\n"+noteIndent) + "\n"
		}
		wrapped.WriteString(line)
	}
	return wrapped.String()
}

// mustStayWhole reports whether a line has a layout of its own, or something that the user may copy.
func mustStayWhole(line string) bool {
	signs := []string{
		"  ",   // an indent or a column
		"\t",   // the same
		" '",   // a word that is quoted for a shell
		"ctl ", // edsctl, kubectl or istioctl with arguments
		"run: ",
		"same as ",
	}
	return slices.ContainsFunc(signs, func(sign string) bool { return strings.Contains(line, sign) })
}
