package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/pkg/diag"
)

// commandGuesses are the names that other tools have for our commands.
var commandGuesses = map[string][]string{
	"init":    {"create"},
	"new":     {"create"},
	"explain": {"why", "simulate --explain", "rules ID"},
	"check":   {"validate"},
	"lint":    {"validate"},
	"get":     {"fetch"},
	"fmt":     {"format"},
	"compare": {"diff"},
	"stream":  {"watch"},
}

// suggestCommand returns the hint for a command that does not exist, if there is one.
func suggestCommand(word string, commands []string) []string {
	meant := commandGuesses[word]
	for _, v := range editing.Verbs() {
		if v.Name == word {
			meant = []string{"edit FILE " + v.Name + " " + v.Args}
		}
	}
	if len(meant) == 0 {
		return flagset.DidYouMean(word, commands, "edsctl ")
	}
	return flagset.SuggestAny("edsctl ", meant)
}

// flagGuesses are what people mean by flags that do not exist. A spelling applies to the commands that have its flag,
// and if it begins with the name of a command, only to that one.
var flagGuesses = map[string][]string{
	"strict": {"--fail-on warning"},
	"ignore": {"--rule ID=off", "--accept"},
	"to":     {"--to-format", "--to-shape", "--to-api-version"},
	"down":   {"--fail SELECTOR", "--unreachable SELECTOR"},
	"zone":   {"edit zone=ZONE", "edit add HOST,zone=ZONE", "create HOST:PORT,zone=ZONE", "--node-locality REGION/ZONE"},
	"grpc":   {"--client grpc", "--as grpc"}, // only the first applies to files too
	"path":   {"--route HOST/PATH"},
	"port": {
		"serve --listen HOST:PORT", "--listener PORT",
		"fetch HOST:PORT", "watch HOST:PORT",
		"validate xds://HOST:PORT", "validate admin://HOST:PORT", "diff admin://HOST:PORT", "why --listener PORT", "why HOST:PORT", "status HOST:PORT",
	},
}

// maxTypoEdits keeps long names that share a word, such as --output-format and --input-format, from passing for typos.
const maxTypoEdits = 2

// suggestFlag returns the hint for a flag that the command does not have, if there is one.
func suggestFlag(cmd *cobra.Command, name string) []string {
	if name == "file" || name == "input" { // files are arguments, as the usage shows; --source file and --input-format mean something else
		return nil
	}
	if spelling := formatSpelling(cmd, name); spelling != "" {
		return flagset.SuggestAny("", []string{spelling})
	}
	if other := withOtherPrefix(cmd, name); other != "" {
		return flagset.SuggestAny("--", []string{other})
	}
	if advice := suggestPreview(cmd, name); advice != "" {
		return []string{advice}
	}

	guesses, isGuessed := flagGuesses[name]
	spellings := applicable(cmd, guesses)
	if len(spellings) == 0 {
		spellings = flagsThatTake(cmd, name)
	}
	if isGuessed || len(spellings) > 0 { // a flag with a similar name would mean something else
		return flagset.SuggestAny("", spellings)
	}

	var names, longer []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		if diag.Distance(strings.ToLower(name), f.Name) <= maxTypoEdits {
			names = append(names, f.Name)
		}
		if len(name) > 2 && strings.HasPrefix(f.Name, name) {
			longer = append(longer, "--"+f.Name)
		}
	})
	if near := flagset.DidYouMean(name, names, "--"); near != nil {
		return near
	}
	return flagset.SuggestAny("", longer)
}

// withOtherPrefix returns the flag that differs from a name only by "set-" or "to-", or "".
func withOtherPrefix(cmd *cobra.Command, name string) string {
	stem := strings.TrimPrefix(strings.TrimPrefix(name, "set-"), "to-")
	for _, prefix := range []string{"set-", "to-", ""} {
		if f := cmd.Flags().Lookup(prefix + stem); f != nil && !f.Hidden {
			return f.Name
		}
	}
	return ""
}

// flagsThatTake returns each flag that has a word among its values, together with that value.
func flagsThatTake(cmd *cobra.Command, word string) (spellings []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		value, err := flagset.OneOf(word, f.Annotations[flagset.ValuesAnnotation])
		if err != nil || f.Hidden {
			return
		}
		separator := " "
		if f.NoOptDefVal != "" { // a separate value would be taken as an argument
			separator = "="
		}
		spellings = append(spellings, "--"+f.Name+separator+value)
	})
	return spellings
}

// suggestValues returns the hint for a flag without its value, if it takes one of some words.
func suggestValues(f *pflag.Flag) []string {
	words := f.Annotations[flagset.ValuesAnnotation]
	if len(words) == 0 {
		return nil
	}
	return []string{"use one of " + strings.Join(words, ", ")}
}

// suggestPreview returns the hint for a verb or a flag of edit that belongs in --edit, or "".
func suggestPreview(cmd *cobra.Command, name string) string {
	edit := cmd.Flags().Lookup("edit")
	switch usage := editing.PreviewUsage(name); {
	case edit == nil:
	case usage != "":
		return "to preview an edit, use " + usage
	case edit.Changed && editing.IsVerbFlag(name):
		return "put the flags of an edit inside its quotes: --edit 'VERB ARG... --" + name + "'"
	}
	return ""
}

// formatSpelling returns how to ask the command for a format that was given as a flag, such as --json, or "".
func formatSpelling(cmd *cobra.Command, format string) string {
	if f := cmd.Flags().Lookup("to-format"); f != nil && slices.Contains(f.Annotations[flagset.ValuesAnnotation], format) {
		return "--to-format " + format
	}
	if f := cmd.Flags().Lookup("output"); f != nil {
		if t, err := output.ParseTarget(format, f.Annotations[flagset.ValuesAnnotation]); err == nil && t.File == "" {
			return "-o " + format
		}
	}
	return ""
}

// applicable returns the spellings of flagGuesses that work in a command. Its own ones replace those for any command.
func applicable(cmd *cobra.Command, spellings []string) []string {
	var own, general []string
	for _, spelling := range spellings {
		first, rest, _ := strings.Cut(spelling, " ")
		if name, isFlag := strings.CutPrefix(first, "--"); isFlag && cmd.Flags().Lookup(name) != nil {
			general = append(general, spelling)
		} else if first == cmd.Name() {
			own = append(own, rest)
		}
	}

	if len(own) > 0 {
		return own
	}
	return general
}
