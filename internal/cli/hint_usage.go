package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/editing"
)

const maxUsageExamples = 3

// usageHint returns the usage of a command and the first examples of its help, or those of the verb in the command line.
func usageHint(cmd *cobra.Command, args []string) string {
	usage, examples := usageLine(cmd), splitExamples(cmd)
	if verb, ok := typedVerb(cmd, args); ok {
		usage = fmt.Sprintf("%s PATH... %s %s", cmd.CommandPath(), verb.Name, verb.Args)
		examples = slices.DeleteFunc(examples, func(example string) bool {
			return !slices.Contains(strings.Fields(example), verb.Name)
		})
	}

	examples = examples[:min(len(examples), maxUsageExamples)]
	return strings.Join(append([]string{"usage: " + usage}, examples...), "\n")
}

// typedVerb prefers the parsed arguments, which hold no flag's value. Those end at an unknown flag, which may precede the verb.
func typedVerb(cmd *cobra.Command, args []string) (editing.Verb, bool) {
	if cmd.Name() != "edit" {
		return editing.Verb{}, false
	}

	for _, word := range slices.Concat(cmd.Flags().Args(), args) {
		if verb, ok := editing.FindVerb(word); ok {
			return verb, true
		}
	}
	return editing.Verb{}, false
}

func seeHelp(cmd *cobra.Command) string {
	if len(everydayFlags(cmd.Name())) == 0 {
		return fmt.Sprintf("run '%s --help' for more", cmd.CommandPath())
	}
	return fmt.Sprintf("run '%s -h' for the everyday flags, or --help for more", cmd.CommandPath())
}
