package cli

import (
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/live/source"
)

// explainLiveArguments makes a command that reads only files say so when it is given an address.
func explainLiveArguments(cmd *cobra.Command) {
	if !slices.Contains([]string{"convert", "edit", "format", "replay", "serve"}, cmd.Name()) {
		return
	}
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		for i, arg := range args {
			if i > 0 && cmd.Name() == "edit" {
				break // the verb and its arguments
			}
			if err := notAFile(cmd, arg); err != nil {
				return err
			}
		}
		return run(cmd, args)
	}
}

// notAFile returns an error if the argument is an address.
func notAFile(cmd *cobra.Command, arg string) error {
	_, isLive := source.Parse(arg)
	isAddress := isLive || source.IsBareAddress(arg)
	if _, err := os.Stat(arg); err == nil || !isAddress {
		return nil
	}

	arg = source.RedactURL(arg)
	advice := "save it first with: edsctl fetch %s -o FILE.yaml"
	if cmd.Name() == "replay" {
		advice = "record it first with: edsctl watch %s --record FILE"
	}
	if !isLive {
		return hint.With(fmt.Errorf("%s: no such file, and %s reads only files", arg, cmd.Name()),
			append(source.SchemeHints(arg), fmt.Sprintf(advice, "SOURCE"))...)
	}
	return hint.With(fmt.Errorf("%s: %s reads only files", arg, cmd.Name()), fmt.Sprintf(advice, cmdline.Quote(arg)))
}
