package document

import (
	"fmt"
	"math"
	"strings"
)

// yamlError is an offset and the reason that Envoy gives. The offset of a truncated escape sequence is past the end.
type yamlError struct {
	at     int
	reason string
}

// atEOF is the offset of an error about something that is missing at the end. Envoy reports it in column 1.
const atEOF = math.MaxInt

// nestedTooDeeply is Envoy's reason for a document that reaches maxYAMLDepth.
const nestedTooDeeply = "bad file"

func (e yamlError) syntaxError(f *file) *SyntaxError {
	start := min(e.at, len(f.src))
	end := start
	if end < len(f.src) && !lineBreaks[f.src[end]] {
		end++
	}
	err := &SyntaxError{Span: f.span(start, end), Message: e.reason, Envoy: e.envoyText(f)}
	if e.reason == nestedTooDeeply {
		err.Rule, err.Message = "nesting-too-deep", "lists and mappings are nested too deeply"
	}
	return err
}

// envoyText returns the error as Envoy prints it: columns count bytes, NULs in the first line count as line breaks, and
// the text ends at a NUL.
func (e yamlError) envoyText(f *file) string {
	line, lineStart, firstBreak := 1, f.bom, lineBreaks.find(f.src, 0)
	for i, b := range f.src[:min(e.at, len(f.src))] {
		isNULInFirstLine := b == 0 && i < firstBreak
		if b == f.lineBreak || isNULInFirstLine {
			line, lineStart = line+1, i+1
		}
	}

	column := 1
	if e.at != atEOF {
		column += e.at - lineStart
	}

	reason, _, _ := strings.Cut(e.reason, "\x00")
	return fmt.Sprintf("yaml-cpp: error at line %d, column %d: %s", line, column, reason)
}
