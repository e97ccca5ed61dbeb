package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// printHelp prints a command's description and usage. Main reports write errors.
func printHelp(cmd *cobra.Command, args []string) {
	if wantsBriefHelp(cmd, args) {
		_, _ = io.WriteString(cmd.OutOrStdout(), briefHelp(cmd))
		return
	}
	fmt.Fprintln(cmd.OutOrStdout(), wrapDescription(cmp.Or(cmd.Long, cmd.Short)))
	if cmd.Runnable() {
		fmt.Fprint(cmd.OutOrStdout(), "\n", cmd.UsageString())
	}
	if cmd.Name() == optionsTopic {
		var b strings.Builder
		writeFlags(&b, "Flags", sharedFlags(cmd.Root()))
		_, _ = io.WriteString(cmd.OutOrStdout(), b.String())
	}
}

// printUsage replaces Cobra's usage template, which can neither group flags nor wrap lines.
func printUsage(cmd *cobra.Command) error {
	var b strings.Builder
	b.WriteString("Usage:")
	if cmd.Runnable() && cmd.HasParent() {
		b.WriteString("\n  " + cmd.UseLine())
	}
	if cmd.HasAvailableSubCommands() {
		b.WriteString("\n  " + cmd.CommandPath() + " [command]")
	}
	b.WriteString("\n")
	if len(cmd.Aliases) > 0 {
		b.WriteString("\nAliases:\n  " + cmd.NameAndAliases() + "\n")
	}
	if cmd.HasExample() {
		b.WriteString("\nExamples:\n" + wrapExamples(cmd.Example) + "\n")
	}
	usageCommands(&b, cmd)

	own, hasShared := ownFlags(cmd)
	writeFlags(&b, "Flags", own, ungroupedFlags[cmd.Name()]...)
	writeFlags(&b, "Global flags", cmd.InheritedFlags())
	if hasShared {
		b.WriteString("\nRun 'edsctl help options' for the flags that it shares with other commands.\n")
	}

	usageList(&b, "Help topics", cmd.Commands(), func(sub *cobra.Command) bool { return sub.IsAdditionalHelpTopicCommand() })
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "\nUse \"%s help NAME\" for more about a command or topic.\n", cmd.CommandPath())
	}
	_, err := io.WriteString(cmd.OutOrStderr(), b.String())
	return err
}

// mainCommands come first in the help, whatever their group.
const mainCommands = "validate simulate fetch"

func isMainCommand(cmd *cobra.Command) bool {
	return slices.Contains(strings.Fields(mainCommands), cmd.Name())
}

// orderedCommands returns the commands in the order in which a new user needs them.
func orderedCommands(root *cobra.Command) []*cobra.Command {
	order := strings.Fields(mainCommands + " edit create diff why watch status replay serve convert format schema rules")
	rank := func(cmd *cobra.Command) uint { return uint(slices.Index(order, cmd.Name())) } // the others come last
	return slices.SortedStableFunc(slices.Values(root.Commands()), func(a, b *cobra.Command) int {
		return cmp.Compare(rank(a), rank(b))
	})
}

func usageCommands(b *strings.Builder, cmd *cobra.Command) {
	commands := orderedCommands(cmd)
	usageList(b, "Main commands", commands, isMainCommand)

	commands = slices.DeleteFunc(commands, isMainCommand)
	for _, group := range cmd.Groups() {
		usageList(b, strings.TrimSuffix(group.Title, ":"), commands, func(sub *cobra.Command) bool {
			return sub.GroupID == group.ID && sub.IsAvailableCommand()
		})
	}
	usageList(b, "Other commands", commands, func(sub *cobra.Command) bool { return sub.GroupID == "" && sub.IsAvailableCommand() })
}

func usageList(b *strings.Builder, title string, all []*cobra.Command, pick func(*cobra.Command) bool) {
	width := 0
	var picked []*cobra.Command
	for _, sub := range all {
		if pick(sub) {
			picked = append(picked, sub)
			width = max(width, len(sub.Name()))
		}
	}
	if len(picked) > 0 {
		fmt.Fprintf(b, "\n%s:\n", title)
	}
	for _, sub := range picked {
		fmt.Fprintf(b, "  %-*s  %s\n", width, sub.Name(), wrapAt(sub.Short, width+4))
	}
}
