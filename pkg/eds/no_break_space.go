package eds

import (
	"errors"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// breakingSpace returns the place of the no-break space that causes the text's syntax error.
func (r *reader) breakingSpace(format Format) (at diag.Span, found bool) {
	offset, found := document.Culprit(r.src, document.NoBreakSpace, func(text []byte) diag.Position { return r.syntaxErrorAt(text, format) })
	if !found {
		return at, false
	}
	return r.spanOf(offset, offset+len(document.NoBreakSpace)), true
}

// syntaxErrorAt returns the position of a text's syntax error, or zero if it has none.
func (r *reader) syntaxErrorAt(text []byte, format Format) diag.Position {
	var err error
	if format == JSON {
		_, err = document.ParseJSON(text, r.opts.Limits)
	} else {
		_, err = document.ParseYAML(text, r.opts.Limits)
	}

	if se, ok := errors.AsType[*document.SyntaxError](err); ok {
		return se.Span.Start
	}
	return diag.Position{}
}
