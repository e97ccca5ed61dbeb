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

// summarizeFile returns a title and the changed lines of a configuration file, which need not be well formed.
func summarizeFile(title string, before, after []byte) string {
	if redact.HasKubernetesSecret(before) || redact.HasKubernetesSecret(after) {
		return title
	}
	lines := func(data []byte) []textedit.Line {
		return textedit.Lines(string(document.ToUTF8(data)), redact.Template(data))
	}
	return textedit.WithChangedLines(title, lines(before), lines(after))
}

var templateSyntax = regexp.MustCompile(`\$[\w{]|\{[{%]|%\{|<%|#@`)

// trimTemplateSummaries keeps only the lines with placeholders for a template that could be decoded too. Its other lines
// are listed as changes already.
func (c *comparison) trimTemplateSummaries() {
	decoded := map[string]bool{}
	for _, r := range slices.Concat(c.report.Results, c.report.Other) {
		for _, change := range r.Changes {
			decoded[change.File] = decoded[change.File] || change.Kind != kindFile
		}
	}
	for _, r := range c.report.Results {
		for i, change := range r.Changes {
			if change.Field != templateFile || !decoded[change.File] {
				continue
			}
			lines := strings.Split(change.Summary, "\n")
			kept := slices.DeleteFunc(lines[1:], func(line string) bool { return !templateSyntax.MatchString(line) })
			r.Changes[i].Summary = strings.Join(lines[:1+len(kept)], "\n")
		}
	}
}

// hideSecretSummaries removes the summaries of changes inside a Kubernetes Secret, where any text may be confidential.
func (c *comparison) hideSecretSummaries() {
	secrets := map[string][]mount{}
	for _, f := range slices.Concat(c.was.Files, c.now.Files) {
		for _, key := range keysOf(f) {
			if key.Kind == "Secret" {
				secrets[f.Name] = append(secrets[f.Name], key)
			}
		}
	}
	inSecret := func(change *diff.Change) bool {
		return slices.ContainsFunc(secrets[change.File], func(key mount) bool { return change.Line == 0 || key.covers(change.Line) })
	}
	for _, r := range slices.Concat(c.report.Results, c.report.Other) {
		for i := range r.Changes {
			if inSecret(&r.Changes[i]) {
				r.Changes[i].Summary = ""
			}
		}
	}
}
