package impact

import (
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/engine/textedit"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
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
			if onlyPlaceholders && len(source) == len(shown) && !templateSyntax.MatchString(source[i]) {
				source[i] = ""
			}
		}
		return textedit.Lines(strings.Join(source, "\n"), strings.Join(shown, "\n"))
	}
	return textedit.WithChangedLines(title, lines(before), lines(after))
}

var templateSyntax = regexp.MustCompile(`\$[\w{]|\{[{%]|%\{|<%|#@`)

// hideSecretSummaries removes the summaries of changes inside a Kubernetes Secret, where any text may be confidential.
func (c *comparison) hideSecretSummaries() {
	secrets := map[string][]mount{}
	for _, f := range slices.Concat(c.was.Files, c.now.Files) {
		for _, key := range keysOf(f) {
			if key.Kind == "Secret" {
				secrets[key.file] = append(secrets[key.file], key)
			}
		}
	}
	inSecret := func(change *diff.Change) bool {
		return slices.ContainsFunc(secrets[change.File], func(key mount) bool { return change.Line == 0 || key.covers(change.Line) })
	}
	for _, r := range c.report.all() {
		for i := range r.Changes {
			if inSecret(&r.Changes[i]) {
				r.Changes[i].Summary = ""
			}
		}
	}
}
