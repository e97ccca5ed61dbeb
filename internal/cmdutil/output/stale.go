package output

import (
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// RemoveStaleReports removes the reports that a failed run has not replaced, because CI would show them as its result. Any other
// file only gets a note. An interrupt leaves what was there.
func RemoveStaleReports(env *console.Process, cmd *cobra.Command, code int) {
	if cmd == nil || code == exit.OK || code == exit.Interrupted {
		return
	}

	for _, t := range targetsOf(cmd) {
		isInput := OverInput([]Target{t}, NamedFiles(cmd, cmd.Flags().Args())) != nil
		switch {
		case !IsRegularFile(t.File) || slices.Contains(env.Replaced, t.File) || isInput:
		case removeReport(env, t.File):
			console.PrintLine(env.Stderr, "note: removed %s, which was the report of an earlier run", t.File)
		case code != exit.Usage:
			noteIfKept(env, t.File)
		}
	}
}

// removeReport reports whether a file looked like a report, and could be removed.
func removeReport(env *console.Process, file string) bool {
	data, err := os.ReadFile(file)
	if err != nil || !isReport(data) && !textForPeople().Match(data) {
		return false
	}
	to, err := Destination(env, file)
	return err == nil && os.Remove(to.Path) == nil
}

func noteIfKept(env *console.Process, file string) {
	if IsRegularFile(file) && !slices.Contains(env.Replaced, file) {
		console.PrintLine(env.Stderr, "note: %s was not replaced, because this run is incomplete", file)
	}
}
