package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// optionsTopic is the help topic that lists the shared flags.
const optionsTopic = "options"

const optionsHelp = `These flags are shared by the commands that read files, judge them for a proxy or connect to a server.
Not every command takes all of them. A command's man page and shell completion have its full list.`

// sharedFlags returns the flags of the options topic, each as the first main command that has it declares it.
func sharedFlags(root *cobra.Command) *pflag.FlagSet {
	declared := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, cmd := range orderedCommands(root) {
		if isMainCommand(cmd) {
			declared.AddFlagSet(cmd.Flags())
		}
	}

	shared := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, group := range sharedFlagGroups {
		for name := range strings.FieldsSeq(group.flags) {
			if f := declared.Lookup(name); f != nil {
				shared.AddFlag(f)
			}
		}
	}
	return shared
}

// ownFlags returns the flags that a command's help lists, and whether it leaves any to the options topic.
func ownFlags(cmd *cobra.Command) (own *pflag.FlagSet, hasShared bool) {
	shared := sharedFlags(cmd.Root())
	common := commonFlags(cmd.Name())

	own = pflag.NewFlagSet("", pflag.ContinueOnError)
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		listed := shared.Lookup(f.Name)
		inTopic := listed != nil && flagHelp(listed) == flagHelp(f)
		if inTopic && !slices.Contains(common, f.Name) {
			hasShared = true
			return
		}
		own.AddFlag(f)
	})
	return own, hasShared
}

// commonFlags names the flags that stay in a command's help even if they are shared: those of -h, and a few more.
func commonFlags(command string) []string {
	names := map[string][]string{
		"validate": {"exclude", "path-map", "var"},
		"diff":     {"path-map", "all-workloads"},
		"edit":     {"path-map"},
		"fetch":    {"transport", "retry", "cluster-wait", "cacert", "cert", "key"},
		"watch":    {"transport", "ack", "cluster-wait", "cacert", "cert", "key"},
	}[command]

	for _, brief := range everydayFlags(command) {
		names = append(names, brief.name())
	}
	return names
}
