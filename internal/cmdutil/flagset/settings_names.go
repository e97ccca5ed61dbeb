package flagset

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// SettableFlags lists the flags of all commands that have a variable, sorted.
func SettableFlags(root *cobra.Command) []string {
	return flagNames(root, func(*cobra.Command) bool { return true }, hasEnv)
}

// ProjectFlags lists those that a project's file may set: it comes with somebody's repository, so it does not decide
// which servers are talked to and how.
func ProjectFlags(root *cobra.Command) []string {
	return flagNames(root, func(cmd *cobra.Command) bool { return cmd.GroupID != GroupLive },
		func(f *pflag.Flag) bool { return hasEnv(f) && hasProject(f) })
}

// CommandLineFlags lists the flags of a command that have no variable, sorted.
func CommandLineFlags(cmd *cobra.Command) []string {
	return flagNames(cmd, func(c *cobra.Command) bool { return c == cmd },
		func(f *pflag.Flag) bool { return !hasEnv(f) && !f.Hidden && f.Name != "help" })
}

func flagNames(root *cobra.Command, of func(*cobra.Command) bool, settable func(*pflag.Flag) bool) []string {
	seen := map[string]bool{}
	var walk func(*cobra.Command)
	walk = func(cmd *cobra.Command) {
		if !of(cmd) {
			return
		}
		each := func(f *pflag.Flag) { seen[f.Name] = seen[f.Name] || settable(f) }
		cmd.Flags().VisitAll(each)
		cmd.PersistentFlags().VisitAll(each)
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(root)
	var names []string
	for name, can := range seen {
		if can {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
