package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

// debugVariable asks for the stack trace of a panic, also in the commands that have no -v.
const debugVariable = "EDSCTL_DEBUG"

// reportingPanics calls run and turns a panic into an error of one line. The stack trace is printed only on request.
func reportingPanics(env *console.Process, root *cobra.Command, args []string, run func() error) error {
	var err error
	caught := parallel.Catch(func() { err = run() })
	if caught == nil {
		return err
	}
	if env.Getenv(debugVariable) == "" && !isVerbose(root, args) {
		return hint.Errorf("internal error: %w; this is a bug in edsctl, and %s=1 shows its stack trace", caught, debugVariable)
	}
	fmt.Fprintf(env.Stderr, "%s\n", caught.Stack)
	return hint.Errorf("internal error: %w; this is a bug in edsctl", caught)
}

func isVerbose(root *cobra.Command, args []string) bool {
	cmd, _, err := root.Find(args)
	if err != nil {
		return false
	}
	count, err := cmd.Flags().GetCount("verbose")
	return err == nil && count > 0
}
