package files

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/text/textedit"
)

// summarizeScript returns a title and the changed lines of a script.
func summarizeScript(title, before, after string) string {
	return textedit.WithChangedLines(title, textedit.Lines(before, redact.Script(before)), textedit.Lines(after, redact.Script(after)))
}

// summarizeFile returns a title and the changed lines of a configuration file, which need not be well formed. With
// onlyPlaceholders it leaves out the lines without any, whose changes are listed already.
func summarizeFile(title string, before, after []byte, onlyPlaceholders bool) string {
	if redact.HasKubernetesSecret(before) || redact.HasKubernetesSecret(after) {
		return title
	}
	lines := func(data []byte) []textedit.Line {
		source, shown := strings.Split(string(document.ToUTF8(data)), "\n"), strings.Split(redact.Template(data), "\n")
		for i := range source {
			if onlyPlaceholders && len(source) == len(shown) && !templateSyntax().MatchString(source[i]) {
				source[i] = ""
			}
		}
		return textedit.Lines(strings.Join(source, "\n"), strings.Join(shown, "\n"))
	}
	return textedit.WithChangedLines(title, lines(before), lines(after))
}

var templateSyntax = lazy.Regexp(`\$[\w{]|\{[{%]|%\{|<%|#@`)
