package console

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Release lets a finished command tree be collected. Cobra keeps each flag that has a completion, and that function, in a global
// map, so a program that calls Main repeatedly would otherwise keep the options and inputs of every run.
func (env *Process) Release(root *cobra.Command) {
	env.Root = nil
	env.ProjectConfig = nil
	env.UserConfig = nil
	releaseFlags(root)
}

func releaseFlags(cmd *cobra.Command) {
	detach := func(f *pflag.Flag) { f.Value = nil }
	cmd.Flags().VisitAll(detach)
	cmd.PersistentFlags().VisitAll(detach)
	for _, sub := range cmd.Commands() {
		releaseFlags(sub)
	}
}

// ReleaseUnused is releaseFlags for the flags of a temporary command that cmd has not adopted.
func ReleaseUnused(temporary, cmd *cobra.Command) {
	temporary.Flags().VisitAll(func(f *pflag.Flag) {
		if cmd.Flags().Lookup(f.Name) != f {
			f.Value = nil
		}
	})
}
