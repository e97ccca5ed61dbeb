package diagnose

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

const needsProxy = "why needs the proxy's admin port or its log: run 'edsctl why HOST:PORT' or 'edsctl why LOGFILE'"

// ExplainReplyAsName adds a hint to the error for a missing file if the only input is a text such as "no healthy upstream".
func ExplainReplyAsName(err error, names []string) error {
	isSentence := len(names) == 1 && strings.Contains(names[0], " ") && !configName.MatchString(names[0])
	if isSentence && errors.Is(err, fs.ErrNotExist) {
		return hint.With(err, "if this is an error message, "+needsProxy)
	}
	return err
}

// inputError turns a finding into the error for a file that cannot be read. named is nil unless the user has named the file.
func inputError(f *diag.Finding, named *workspace.File) error {
	if named != nil && isPastedReply(named.Name, named.Data) {
		return hint.With(fmt.Errorf("%s: this looks like an error message, which is not enough to find its cause", f.File), needsProxy)
	}

	place := f.File
	if f.Span.IsKnown() {
		place += ":" + f.Span.Start.String()
	}
	return hint.With(fmt.Errorf("%s: %s", place, f.Message), cmp.Or(f.Hint, "if Envoy is given this file as it is, it cannot read it either"))
}

var (
	// lineOfWords is a single word, or a line that has two words in a row before any bracket or comment.
	lineOfWords = regexp.MustCompile(`^(\pL+|[^{\[#\n]*[\pL\d] \pL.*)$`)
	configName  = regexp.MustCompile(`(?i)\.(ya?ml|jsonl?|pb|pb_text|textproto|conf)\b`)
)

// isPastedReply reports whether an unreadable input is a text such as "no healthy upstream".
func isPastedReply(name string, data []byte) bool {
	return !configName.MatchString(filepath.Base(name)) && lineOfWords.Match(bytes.TrimSpace(data))
}
