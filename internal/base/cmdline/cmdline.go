// Package cmdline splits the command lines that users give edsctl to run, and quotes those that it suggests.
package cmdline

import (
	"errors"
	"strings"

	"github.com/mattn/go-shellwords"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
)

// Split returns the program and its arguments. Quotes work as in a shell, but nothing is expanded. If goos is
// "windows", where backslashes separate the parts of a path, a backslash escapes only a double quote.
func Split(line, goos string) ([]string, error) {
	const hiddenBackslash = "\x00" // no argument can contain it
	if goos == "windows" {
		line = strings.NewReplacer(`\"`, `\"`, `\`, hiddenBackslash).Replace(line)
	}
	parser := &shellwords.Parser{}
	words, err := parser.Parse(line)
	switch {
	case err != nil:
		return nil, errors.New("a quote is not closed, or a parenthesis is not quoted")
	case parser.Position >= 0:
		return nil, hint.Errorf("the command runs without a shell; put pipes and redirections in a script, or in sh -c '...'")
	}
	if goos == "windows" {
		for i, word := range words {
			words[i] = strings.ReplaceAll(word, hiddenBackslash, `\`)
		}
	}
	return words, nil
}

// Join returns a command line that a shell splits into the given words.
func Join(words []string) string { return strings.Join(grouping.Map(words, Quote), " ") }

// Quote quotes a word for a shell when it needs that.
func Quote(w string) string {
	plain := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_./:=,@%+", r)
	}
	if w != "" && strings.IndexFunc(w, func(r rune) bool { return !plain(r) }) < 0 {
		return w
	}
	if strings.Contains(w, "'") && !strings.ContainsAny(w, "\"$`\\!") {
		return `"` + w + `"` // easier to read, as in a command that is itself an argument
	}
	return "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
}
