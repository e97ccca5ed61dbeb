package flagset

import (
	"slices"

	"github.com/spf13/cobra"
)

// CanAdd reports whether the command has a flag, and would accept it beside those of this run.
func CanAdd(cmd *cobra.Command, name string) bool {
	flags := cmd.Flags()
	if flags.Lookup(name) == nil {
		return false
	}

	isInUse := func(other string) bool { return flags.Changed(other) && flags.Lookup(other).Value.String() != "false" }
	return !slices.ContainsFunc(flagsExcluding(cmd.Name(), name), isInUse)
}

// flagsExcluding returns the flags beside which a command refuses one that notes or hints advise.
func flagsExcluding(command, name string) []string {
	switch command + " --" + name {
	case "simulate --node-locality":
		return []string{"fleet", "caller", "caller-file"}
	case "simulate --caller":
		return []string{"node-locality", "hash-key", "hash-keys"}
	case "simulate --caller-file":
		return []string{"node-locality", "hash-key", "hash-keys", "workload"}
	case "simulate --route", "simulate --request-header":
		return []string{"name", "routes"}
	case "simulate --listener":
		return []string{"name"}
	case "simulate --name":
		return []string{"route", "routes"}
	case "validate --name":
		return []string{"fix"}
	case "validate --fix":
		return []string{"name", "render"}
	case "edit --name":
		return []string{"all"}
	}
	return nil
}
