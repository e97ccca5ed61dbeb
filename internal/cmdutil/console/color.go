package console

import (
	"github.com/spf13/cobra"
)

// The values of --color.
const (
	ColorAuto   = "auto"
	ColorAlways = "always"
	ColorNever  = "never"
)

// UseColor decides whether a stream gets colour: --color, then NO_COLOR and CLICOLOR_FORCE, then whether it is a
// terminal that can show it (TERM, CLICOLOR). See no-color.org and bixense.com/clicolors.
func UseColor(cmd *cobra.Command, env *Process, stream any) bool {
	switch cmd.Flag("color").Value.String() {
	case ColorAlways:
		return true
	case ColorNever:
		return false
	}
	if env.Getenv("NO_COLOR") != "" {
		return false
	}
	if force := env.Getenv("CLICOLOR_FORCE"); force != "" && force != "0" {
		return true
	}
	return IsTerminal(stream) && env.Getenv("TERM") != "dumb" && env.Getenv("CLICOLOR") != "0"
}

// Colors is UseColor for code that has no command at hand.
func (e *Process) Colors(stream any) bool { return e.Root != nil && UseColor(e.Root, e, stream) }
