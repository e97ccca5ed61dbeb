package flagset

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// HintCommand is a command line that a hint proposes. It repeats the flags that the user typed, without their secrets.
// Variables and configuration files are left out, because they apply to the next run anyway.
type HintCommand struct {
	Words []string // the command and its arguments
	flags []*pflag.Flag
	added []string
}

// Rerun proposes the running command with other arguments and the same flags.
func Rerun(cmd *cobra.Command, args ...string) HintCommand {
	c := HintCommand{Words: append([]string{cmd.Name()}, args...)}
	cmd.Flags().Visit(func(f *pflag.Flag) { c.flags = append(c.flags, f) })
	return c
}

// Without leaves out flags that do not suit the proposal.
func (c HintCommand) Without(names ...string) HintCommand {
	c.flags = slices.DeleteFunc(slices.Clone(c.flags), func(f *pflag.Flag) bool { return slices.Contains(names, f.Name) })
	return c
}

// With gives a flag a value, in place of any that the user typed.
func (c HintCommand) With(name, value string) HintCommand {
	c.added = append(slices.Clip(c.added), "--"+name, value)
	return c.Without(name)
}

// String returns the command line, quoted for a shell.
func (c HintCommand) String() string {
	words := append([]string{"edsctl"}, c.Words...)
	for _, f := range c.flags {
		words = append(words, flagWords(f)...)
	}
	return cmdline.Join(append(words, c.added...))
}

// TypedFlags returns the words for those of the named flags that the user typed, for a hint that proposes another command.
// Sources are read concurrently, so it avoids FlagSet.Visit, which writes a sorted list into the set.
func TypedFlags(flags *pflag.FlagSet, names ...string) (words []string) {
	for _, name := range slices.Sorted(slices.Values(names)) {
		if f := flags.Lookup(name); f != nil && IsOnCommandLine(f) {
			words = append(words, flagWords(f)...)
		}
	}
	return words
}

// flagWords returns the words that give a flag its current values.
func flagWords(f *pflag.Flag) []string {
	name := "--" + f.Name
	values := []string{f.Value.String()}
	if IsSwitch(f) {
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
		words = append(words, name, PrintableValue(f.Name, value))
	}
	return words
}

// IsSwitch reports whether a flag is a boolean or a counter.
func IsSwitch(f *pflag.Flag) bool { return f.NoOptDefVal != "" }

// PrintableValue returns the value of a flag without its secrets.
func PrintableValue(flag, value string) string {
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

// ReadingFlags are those that decide how a file is read.
func ReadingFlags() []string {
	return []string{"input-format", "input-shape", "api-version", "envoy-version", "custom-type", "var", "env-file", "path-map", "max-bytes"}
}
