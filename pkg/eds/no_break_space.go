package eds

import (
	"bytes"
	"errors"
	"sort"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
)

const noBreakSpace = "\u00a0"

// breakingSpace returns the place of the no-break space that causes the text's syntax error. Those in comments and strings are
// harmless, so it looks for the first one whose replacement changes the error.
func (r *reader) breakingSpace(format Format) (at diag.Span, found bool) {
	space := []byte(noBreakSpace)
	count := bytes.Count(r.src, space)
	if count == 0 {
		return at, false
	}

	original := r.syntaxErrorAt(r.src, format)
	changesError := func(last int) bool {
		return r.syntaxErrorAt(bytes.Replace(r.src, space, []byte(" "), last+1), format) != original
	}
	if !changesError(count - 1) {
		return at, false
	}

	end := 0
	for range sort.Search(count-1, changesError) + 1 {
		end += bytes.Index(r.src[end:], space) + len(space)
	}
	return r.spanOf(end-len(space), end), true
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
