// Package escape makes text from files and servers safe to display. Without it, a name could drive a terminal, issue a
// command to a CI runner, reorder the text around it or run as a spreadsheet formula.
package escape

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Line escapes s for use within one line. Control characters, bidirectional controls and invalid UTF-8 are written as in a
// Go string literal (\n, \x1b, \u202e), and CI workflow commands are disabled. Escaping twice changes nothing.
func Line(s string) string { return escapeAll(s, "") }

// Text is like Line but keeps newlines and tabs.
func Text(s string) string { return escapeAll(s, "\n\t") }

// escapeAll returns most texts after one pass, because it runs for every cell of a table.
func escapeAll(s, keep string) string {
	var previous byte
	for i := range len(s) {
		c := s[i]
		isPrintable := c >= ' ' && c <= '~'
		mayStartCommand := c == previous && (c == ':' || c == '#')
		if !isPrintable || mayStartCommand {
			return disableCommands(escapeControls(s, keep))
		}
		previous = c
	}
	return s
}

func escapeControls(s, keep string) string {
	var b strings.Builder
	copied := 0
	for i, r := range s {
		if r >= ' ' && r <= '~' {
			continue
		}

		_, size := utf8.DecodeRuneInString(s[i:])
		isInvalid := r == utf8.RuneError && size == 1
		isUnwantedControl := isControl(r) && !strings.ContainsRune(keep, r)
		if isInvalid || isUnwantedControl {
			b.WriteString(s[copied:i])
			b.WriteString(strings.Trim(strconv.Quote(s[i:i+size]), `"`))
			copied = i + size
		}
	}

	if copied == 0 {
		return s
	}
	return b.String() + s[copied:]
}

func isControl(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

var (
	// GitHub runs "::name::" at the start of a line, and word wrapping can move any word there. The letter beyond f
	// tells a command from an IPv6 address.
	githubCommand = lazy.Regexp(`(?i)(^|[\s\pZ])::([a-f]*[g-z-])`)
	// GitHub's older syntax and Azure's are recognized anywhere in a line.
	bracketCommands = strings.NewReplacer("##[", `##\[`, "##vso[", `##vso\[`)
)

func disableCommands(s string) string {
	if strings.Contains(s, "::") {
		s = githubCommand().ReplaceAllString(s, `$1\::$2`)
	}
	if strings.Contains(s, "##") {
		s = bracketCommands.Replace(s)
	}
	return s
}

// CSVRow escapes cells in place and returns them. A cell that a spreadsheet would evaluate gets a leading apostrophe;
// numbers are left alone.
func CSVRow(cells []string) []string {
	for i, cell := range cells {
		cells[i] = Line(cell)
		if strings.IndexAny(strings.TrimSpace(cells[i]), "=+-@") != 0 {
			continue
		}
		if _, err := strconv.ParseFloat(cell, 64); err != nil {
			cells[i] = "'" + cells[i]
		}
	}
	return cells
}

var markdown = strings.NewReplacer(
	`\`, `\\`, "|", `\|`, "*", `\*`, "_", `\_`, "~", `\~`, "`", "\\`", "[", `\[`, "]", `\]`,
	"&", "&amp;", "<", "&lt;", ">", "&gt;", "\n", " ",
)

// Markdown escapes s for a Markdown paragraph or table cell.
func Markdown(s string) string { return Mentions(markdown.Replace(Text(s))) }

var mention = lazy.Regexp(`(^|[^A-Za-z0-9])@([A-Za-z0-9\\])`)

// Mentions puts a zero-width space into each @name of Markdown or HTML, so that a comment notifies nobody. A backslash
// does not prevent that.
func Mentions(s string) string {
	if !strings.Contains(s, "@") {
		return s
	}
	return mention().ReplaceAllString(s, "$1@&#8203;$2")
}

// JSONWriter writes the controls that JSON encoders leave in strings as \u escapes, which keeps every value the same.
// A write must not end in the middle of a character.
type JSONWriter struct{ Raw io.Writer }

func (w JSONWriter) Write(p []byte) (int, error) {
	written := 0
	for i, c := range p {
		if c <= '~' {
			continue
		}
		if r, size := utf8.DecodeRune(p[i:]); isControl(r) {
			if _, err := fmt.Fprintf(w.Raw, `%s\u%04x`, p[written:i], r); err != nil {
				return written, err
			}
			written = i + size
		}
	}
	n, err := w.Raw.Write(p[written:])
	return written + n, err
}

// Writer applies Text to each write. A write must not end in the middle of a character.
type Writer struct{ Raw io.Writer }

func (w Writer) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.Raw, Text(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
