package settings

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/text/document"
)

// blankError names the tab or no-break space that makes a text invalid, and is nil if none does. The parser's own error is often
// about another place, and neither character shows in an editor.
func blankError(name string, data []byte, known Known) error {
	errorOf := func(text []byte) string {
		_, err := parse(name, text, known)
		return fmt.Sprint(err)
	}

	for _, blank := range []struct{ text, noun string }{{"\t", "a tab"}, {document.NoBreakSpace, "a no-break space (U+00A0)"}} {
		offset, found := document.Culprit(data, blank.text, errorOf)
		if !found {
			continue
		}

		before := data[:offset]
		line := bytes.Count(before, []byte("\n")) + 1
		column := utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:]) + 1
		return hint.Errorf("%s:%d:%d: %s is not allowed here; use ordinary spaces", name, line, column, blank.noun)
	}
	return nil
}
