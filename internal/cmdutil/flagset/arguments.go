package flagset

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// CheckArgs makes the errors of an argument check usage errors that name the command: Cobra's FlagErrorFunc sees flags only.
func CheckArgs(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if err := check(cmd, args); err != nil {
			return exit.Usagef("%s: %w", cmd.Name(), err)
		}
		return nil
	}
}

// NoArgs is cobra.NoArgs in words.
func NoArgs() cobra.PositionalArgs {
	return CheckArgs(func(_ *cobra.Command, args []string) error {
		if len(args) > 0 {
			return exit.WithUsage(fmt.Errorf("takes no arguments, but got %q", args[0]))
		}
		return nil
	})
}

// AtLeastOne is cobra.MinimumNArgs(1) in words.
func AtLeastOne(what string) cobra.PositionalArgs {
	return CheckArgs(func(_ *cobra.Command, args []string) error {
		if len(args) == 0 {
			return exit.WithUsage(errors.New("no " + what + " given"))
		}
		return nil
	})
}

// atMostOne is cobra.MaximumNArgs(1) in words.
func atMostOne(what string) cobra.PositionalArgs {
	return CheckArgs(func(_ *cobra.Command, args []string) error {
		if len(args) > 1 {
			return exit.WithUsage(fmt.Errorf("takes one %s, but got %q as well", what, args[1]))
		}
		return nil
	})
}

// ExactlyOne is cobra.ExactArgs(1) in words.
func ExactlyOne(what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if err := AtLeastOne(what)(cmd, args); err != nil {
			return err
		}
		return atMostOne(what)(cmd, args)
	}
}
