// Package plaintext reads text files as editors, spreadsheets and shells save them. It is for files that only edsctl
// reads; Envoy's own files go through package document.
package plaintext

import (
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/edsctl/edsctl/internal/base/hint"
)

var lineEndings = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// NewReader returns the text of r without a byte order mark. UTF-16 is converted to UTF-8 if it has such a mark. Other bytes
// are kept, even if they are not valid UTF-8.
func NewReader(r io.Reader) io.Reader { return transform.NewReader(r, decoder()) }

// UTF8 is NewReader for data in memory. The result may be data itself.
func UTF8(data []byte) []byte {
	if len(data) == 0 || data[0] < utf8.RuneSelf {
		return data // saves the copy
	}
	text, _, _ := transform.Bytes(decoder(), data) // damaged UTF-16 becomes U+FFFD, not an error
	return text
}

func decoder() transform.Transformer { return unicode.BOMOverride(transform.Nop) }

// Decode is UTF8 with LF line endings. It refuses binary data.
func Decode(data []byte) (string, error) {
	text := lineEndings.Replace(string(UTF8(data)))
	if before, _, found := strings.Cut(text, "\x00"); found {
		return "", hint.Errorf("line %d: found a NUL byte: the file is binary, or UTF-16 without a byte order mark; save it as UTF-8 text", 1+strings.Count(before, "\n"))
	}
	return text, nil
}

// Lines decodes data and returns the lines that are not blank, without surrounding spaces and tabs.
func Lines(data []byte) ([]string, error) {
	text, err := Decode(data)
	if err != nil {
		return nil, err
	}
	var lines []string
	for line := range strings.Lines(text) {
		if line = strings.Trim(line, " \t\n"); line != "" {
			lines = append(lines, line)
		}
	}
	return lines, nil
}
