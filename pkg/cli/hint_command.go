package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
)

// hintCommand is a command line that a hint proposes. It repeats the flags that the user typed, without their secrets.
// Variables and configuration files are left out, because they apply to the next run anyway.
type hintCommand struct {
	words []string // the command and its arguments
	flags []*pflag.Flag
	added []string
}

// rerun proposes the running command with other arguments and the same flags.
func rerun(cmd *cobra.Command, args ...string) hintCommand {
	c := hintCommand{words: append([]string{cmd.Name()}, args...)}
	cmd.Flags().Visit(func(f *pflag.Flag) { c.flags = append(c.flags, f) })
	return c
}

// without leaves out flags that do not suit the proposal.
func (c hintCommand) without(names ...string) hintCommand {
	c.flags = slices.DeleteFunc(slices.Clone(c.flags), func(f *pflag.Flag) bool { return slices.Contains(names, f.Name) })
	return c
}

// with gives a flag a value, in place of any that the user typed.
func (c hintCommand) with(name, value string) hintCommand {
	c.added = append(slices.Clip(c.added), "--"+name, value)
	return c.without(name)
}

// String returns the command line, quoted for a shell.
func (c hintCommand) String() string {
	words := append([]string{"edsctl"}, c.words...)
	for _, f := range c.flags {
		words = append(words, flagWords(f)...)
	}
	return shellWords(append(words, c.added...))
}

// typedFlags returns the words for those of the named flags that the user typed, for a hint that proposes another command.
// Sources are read concurrently, so it avoids FlagSet.Visit, which writes a sorted list into the set.
func typedFlags(flags *pflag.FlagSet, names ...string) (words []string) {
	for _, name := range slices.Sorted(slices.Values(names)) {
		if f := flags.Lookup(name); f != nil && isOnCommandLine(f) {
			words = append(words, flagWords(f)...)
		}
	}
	return words
}

// flagWords returns the words that give a flag its current values.
func flagWords(f *pflag.Flag) []string {
	name := "--" + f.Name
	values := []string{f.Value.String()}
	if isSwitch(f) {
		if values[0] == f.NoOptDefVal {
			return []string{name}
		}
		return []string{name + "=" + values[0]}
	}

	if list, isList := f.Value.(pflag.SliceValue); isList {
		values = list.GetSlice()
	}
	var words []string
	for _, value := range values {
		words = append(words, name, printableValue(f.Name, value))
	}
	return words
}

// isSwitch reports whether a flag is a boolean or a counter.
func isSwitch(f *pflag.Flag) bool { return f.NoOptDefVal != "" }

// printableValue returns the value of a flag without its secrets.
func printableValue(flag, value string) string {
	switch flag {
	case "header":
		name, _, _ := strings.Cut(value, ":")
		return name + ": ..."
	case "server", "admin", "csds", "against", "authority", "dns-server":
		if !strings.HasPrefix(value, "unix:") { // there "@" begins an abstract socket
			return source.RedactURL(value)
		}
	case "node-metadata", "var", "request-header", "metadata-match", "istiod-env":
		if end := strings.IndexAny(value, "=:"); end > 0 && redact.IsSecretHeader(value[:end]) {
			return value[:end+1] + "..."
		}
	}
	return redact.Prose(value)
}

func shellWords(words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = shellQuoted(word)
	}
	return strings.Join(quoted, " ")
}

// shellQuoted quotes a word for a shell when it needs that.
func shellQuoted(w string) string {
	plain := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_./:=,@%+", r)
	}
	if w != "" && strings.IndexFunc(w, func(r rune) bool { return !plain(r) }) < 0 {
		return w
	}
	return "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
}

// readingFlags are those that decide how a file is read.
func readingFlags() []string {
	return []string{"input-format", "input-shape", "api-version", "envoy-version", "custom-type", "var", "env-file", "path-map", "max-bytes"}
}
