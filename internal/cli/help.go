package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
)

// newHelpCmd is Cobra's help command with usage errors for what does not exist.
func newHelpCmd() *cobra.Command {
	return &cobra.Command{
		Use:         "help [COMMAND|TOPIC]",
		Short:       "Show help about a command or a topic",
		Annotations: flagset.WithoutSettings(),
		ValidArgsFunction: func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			var out []cobra.Completion
			if at, _, err := cmd.Root().Find(args); err == nil {
				for _, sub := range at.Commands() {
					if sub.Hidden {
						continue
					}
					out = append(out, cobra.CompletionWithDesc(sub.Name(), sub.Short))
				}
			}
			return out, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			at := cmd.Root()
			for _, arg := range args {
				next := findSub(at, arg)
				if next == nil {
					return exit.UsageError(hint.With(fmt.Errorf("help: no command or topic %q", strings.Join(args, " ")),
						append(flagset.DidYouMean(arg, subNames(at), "edsctl help "), "run 'edsctl help' for the list")...))
				}
				at = next
			}
			at.InitDefaultHelpFlag()
			return at.Help()
		},
	}
}

func findSub(cmd *cobra.Command, name string) *cobra.Command {
	for _, sub := range cmd.Commands() {
		if sub.Name() == name || sub.HasAlias(name) {
			return sub
		}
	}
	return nil
}

func subNames(cmd *cobra.Command) (names []string) {
	for _, sub := range cmd.Commands() {
		names = append(names, sub.Name())
	}
	return names
}

// helpTopics are texts that hang on no command: commands that cannot be run, which Cobra lists apart.
func helpTopics(root *cobra.Command) []*cobra.Command {
	return []*cobra.Command{
		{Use: optionsTopic, Short: "Input, proxy, Istio, connection and security flags", Long: optionsHelp},
		{Use: "exit-codes", Short: "What the exit codes mean", Long: exitCodesHelp()},
		{Use: "selectors", Short: "How endpoints are selected", Long: selectorsHelp},
		lazyTopic("assertions", "Conditions for --assert and --until", assertionsHelp),
		lazyTopic("environment", "Variables and configuration files", func() string { return environmentHelp(root) }),
	}
}

// lazyTopic makes its text only when it is shown, because every run builds the command tree.
func lazyTopic(name, short string, text func() string) *cobra.Command {
	topic := &cobra.Command{Use: name, Short: short}
	topic.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		cmd.Long = text()
		printHelp(cmd, args)
	})
	return topic
}

func exitCodesHelp() string {
	var b strings.Builder
	for _, c := range exit.Codes() {
		fmt.Fprintf(&b, "%4d  %s\n", c.Code, c.Meaning)
	}
	b.WriteString("\nIf several apply, 3 takes precedence over 4, and 4 over 1.")
	return b.String()
}

func environmentHelp(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString(`A flag that is not on the command line takes its value from its variable, then from the project's .edsctl.yaml (in the
working directory or above), then from edsctl/config.yaml in the user's configuration directory.
No file can set --allow-render. With =REV, it allows only the commands of REV.

The variable is EDSCTL_ followed by the flag's name in capitals, with underscores for hyphens: EDSCTL_FAIL_ON sets --fail-on.
Separate the values of a repeatable flag with commas, or with newlines if the values can contain commas, as selectors and
assertions can.

These flags have no variable, mostly because they write files or choose the input:
`)
	for _, cmd := range root.Commands() {
		if names := flagset.CommandLineFlags(cmd); len(names) > 0 {
			fmt.Fprintf(&b, "  %-9s  --%s\n", cmd.Name(), strings.Join(names, ", --"))
		}
	}
	b.WriteString(`
Also read:
  NO_COLOR, CLICOLOR, CLICOLOR_FORCE, TERM    with --color auto
  COLUMNS                                     the width of tables and snippets
  XDG_CONFIG_HOME                             the user's configuration folder (Linux)
  GRPC_XDS_BOOTSTRAP, GRPC_EXPERIMENTAL_*     as gRPC reads them`)
	return b.String()
}
