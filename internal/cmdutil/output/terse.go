package output

import (
	"slices"

	"github.com/spf13/cobra"
)

// IsTerse reports whether a command, which may be nil, has --quiet or writes only formats for programs.
func IsTerse(cmd *cobra.Command) bool {
	if cmd == nil {
		return false
	}
	if isQuiet, err := cmd.Flags().GetBool("quiet"); err == nil && isQuiet {
		return true
	}

	isForPeople := func(t Target) bool { return slices.Contains([]string{"text", "table", "markdown", "html"}, t.Format) }
	return !slices.ContainsFunc(targetsOf(cmd), isForPeople)
}

// targetsOf returns the values of a command's --output, if it writes reports.
func targetsOf(cmd *cobra.Command) []Target {
	flag := cmd.Flags().Lookup("output")
	if flag == nil {
		return nil
	}
	if targets, ok := flag.Value.(*TargetList); ok {
		return *targets.Items
	}
	return nil
}
