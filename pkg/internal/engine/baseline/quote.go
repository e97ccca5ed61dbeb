package baseline

import (
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
)

// Quote is a finding with the name or value that it is about, as the user wrote it.
type Quote struct {
	*diag.Finding
	Text string
}

// Quotes looks up the text of each finding. Without a position, the last field of its path stands for the text.
func Quotes(findings []diag.Finding, source Source) (quotes []Quote) {
	lines := map[string][]string{}
	for i, f := range findings {
		if lines[f.File] == nil {
			lines[f.File] = strings.Split(string(document.ToUTF8(source(f.File))), "\n")
		}
		text := f.Path[max(len(f.Path)-1, 0):].String()
		if start, end := f.Span.Start, f.Span.End; f.Span.IsKnown() && start.Line <= len(lines[f.File]) {
			line := []rune(lines[f.File][start.Line-1])
			if end.Line == start.Line {
				line = line[:min(len(line), max(end.Column-1, 0))]
			}
			text = strings.Trim(string(line[min(len(line), max(start.Column-1, 0)):]), `"' `)
		}
		quotes = append(quotes, Quote{&findings[i], text})
	}
	return quotes
}
