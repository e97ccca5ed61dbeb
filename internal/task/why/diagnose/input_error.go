package diagnose

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

const needsProxy = "why needs the proxy's admin port or its log: run 'edsctl why HOST:PORT' or 'edsctl why LOGFILE'"

// ExplainReplyAsName adds a hint to the error for a missing file if the only input is a text such as "no healthy upstream".
func ExplainReplyAsName(err error, names []string) error {
	isSentence := len(names) == 1 && strings.Contains(names[0], " ") && !configName().MatchString(names[0])
	if isSentence && errors.Is(err, fs.ErrNotExist) {
		return hint.With(err, "if this is an error message, "+needsProxy)
	}
	return err
}

// inputError turns a finding into the error for a file that cannot be read. named is nil unless the user has named the file.
func inputError(f *diag.Finding, named *workspace.File) error {
	if named != nil && plays(f.Rule, mayBeCutOff) && !looksLikeConfig(named.Name, named.Data) {
		err := fmt.Errorf("%s: no line is in a known log format, and this does not look like configuration", f.File)
		return hint.With(err, needsProxy, "the log can be in Envoy's default format or in JSON")
	}

	place := f.File
	if f.Span.IsKnown() {
		place += ":" + f.Span.Start.String()
	}
	return hint.With(fmt.Errorf("%s: %s", place, f.Message), cmp.Or(f.Hint, "if Envoy is given this file as it is, it cannot read it either"))
}

var (
	configName = lazy.Regexp(`(?i)\.(ya?ml|jsonl?|pb|pb_text|textproto|conf)\b`)
	// configStart is the beginning of an object, a list of objects or a YAML document, or a first line with only a key.
	// Comments may precede it.
	configStart = lazy.Regexp(`^(\s*#.*\n)*\s*(\{|\[\s*\{|---\s|[a-z]\w*:[ \t\r]*\n)`)
	configKey   = lazy.Regexp(`(?im)^[ \t-]*["']?(@type|apiVersion|(static_?|dynamic_?)?resources|clusters|listeners|cluster_?name|` +
		`(lb_?)?endpoints|load_?assignment|filter_?chains|virtual_?hosts)["']?[ \t]*[:{]`)
)

// looksLikeConfig reports whether an unreadable input has the name, the beginning or a key of configuration.
func looksLikeConfig(name string, data []byte) bool {
	text := document.ToUTF8(data)
	return configName().MatchString(filepath.Base(name)) || configStart().Match(text) || configKey().Match(text)
}
