// Package capture recovers the output of a command from what people save or paste: a terminal session, a redirect that
// includes standard error, a Markdown message or a compressed file.
package capture

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// Result is a cleaned input.
type Result struct {
	// Text is the input itself if Removed is empty. Otherwise, removed lines are left blank so that the others keep their numbers.
	Text []byte
	// Removed describes what was taken out, such as "colour codes".
	Removed []string
}

// What Clean removes, besides the kinds of lines in surroundings.go.
const (
	Compression = "gzip compression"
	Encoding    = "a byte order mark or UTF-16 encoding"
	colours     = "colour codes"
	progress    = "curl's progress meter"
	verbose     = "the messages of curl -v"
	fences      = "Markdown fences"
	lineNumbers = "line numbers"
)

// Clean removes everything that a command did not write to its standard output. It fails if compressed data is damaged or
// expands to more than maxBytes.
func Clean(data []byte, maxBytes int64) (Result, error) {
	r := Result{Text: data}
	if bytes.HasPrefix(data, []byte("\x1f\x8b\x08")) {
		text, err := gunzip(data, maxBytes)
		if err != nil {
			return r, err
		}
		r = Result{text, []string{Compression}}
	}
	text := plaintext.UTF8(document.ToUTF8(r.Text)) // it may be YAML, for which Envoy accepts more encodings
	if isBinary(text) {
		return r, nil
	}
	r.update(text, Encoding)
	if bytes.IndexByte(r.Text, 0x1b) >= 0 { // saves two copies
		r.update([]byte(escape.StripANSI(string(r.Text))), colours)
	}
	r.update(insideFences(r.Text), fences)
	r.update(withoutProgress(r.Text), progress)
	r.update(withoutLateMessages(r.Text), verbose)
	r.blankSurroundings()
	r.update(withoutLineNumbers(r.Text), lineNumbers)
	return r, nil
}

func (r *Result) update(text []byte, removed string) {
	if !bytes.Equal(text, r.Text) {
		r.Text, r.Removed = text, append(r.Removed, removed)
	}
}

func gunzip(data []byte, maxBytes int64) ([]byte, error) {
	var text []byte
	reader, err := gzip.NewReader(bytes.NewReader(data))
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(reader, maxBytes+1))
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("the gzip data is damaged or incomplete: %w", err)
	case int64(len(text)) > maxBytes:
		return nil, fmt.Errorf("the gzip data expands to more than %d bytes (--max-bytes)", maxBytes)
	}
	return text, nil
}

// isBinary reports whether data starts with bytes that no terminal session has. Binary protobuf always does, in its tags.
func isBinary(data []byte) bool {
	return bytes.ContainsFunc(data[:min(len(data), 512)], func(c rune) bool {
		return c < ' ' && !bytes.ContainsRune([]byte("\a\t\n\r\x1b"), c)
	})
}

// insideFences keeps only the code blocks of a Markdown text. An indented fence is ignored, because it may be in a YAML string.
func insideFences(text []byte) []byte {
	isFence := func(line []byte) bool {
		return bytes.HasPrefix(line, []byte("```")) || bytes.HasPrefix(line, []byte("~~~"))
	}
	hasFence := func(fence string) bool { // the first search is the faster one, because its first byte is rare
		return bytes.Contains(text, []byte(fence)) && bytes.Contains(text, []byte("\n"+fence))
	}
	if !isFence(text) && !hasFence("```") && !hasFence("~~~") {
		return text
	}

	var out []byte
	inside, blocks, lastKey := false, 0, false
	for line := range bytes.Lines(text) {
		switch {
		case isFence(line):
			inside = !inside
			if inside {
				blocks++
			}
			if inside && lastKey {
				out = append(out, "---"...) // two blocks of YAML are two documents
			}
			out = append(out, '\n')
			lastKey = lastKey && !inside
		case inside:
			out = append(out, line...)
			lastKey = lastKey || yamlKey().Match(line)
		default:
			out = append(out, '\n')
		}
	}

	if blocks == 1 && inside && len(bytes.TrimSpace(out)) == 0 { // only the closing fence was copied
		return bytes.TrimRight(text, "`~ \t\r\n")
	}
	return out
}

var yamlKey = lazy.Regexp(`^(- )?["']?[\w@-]+["']?:\s`)
