package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// withRunHints gives the errors of a command those hints that depend on its flags.
func withRunHints(cmd *cobra.Command, args []string, err error) error {
	var errs []error
	for _, leaf := range exit.Leaves(err) {
		errs = append(errs, hint.With(leaf, runHints(cmd, args, leaf)...))
	}
	return errors.Join(errs...)
}

func runHints(cmd *cobra.Command, args []string, err error) []string {
	if errors.Is(err, unknownFlagError("cluster")) && flagset.CanAdd(cmd, "name") {
		name := cmp.Or(unparsedValue(args, "--cluster"), "NAME")
		return []string{"to choose a cluster, use --name " + cmdline.Quote(name), seeHelp(cmd)}
	}
	if exit.NeedsUsage(err) {
		return append(slices.Clip(hint.Of(err)), usageHint(cmd, args), seeHelp(cmd))
	}
	if hints := hint.Of(err); len(hints) > 0 {
		return hints
	}

	if missing, ok := errors.AsType[workspace.NoClusterFileError](err); ok && flagset.CanAdd(cmd, "name") {
		return []string{"--cluster takes a file; to choose a cluster, use --name " + cmdline.Quote(missing.Path)}
	}
	if broken, ok := errors.AsType[workspace.BrokenFileError](err); ok {
		command := slices.Concat([]string{"edsctl", "validate", broken.Path}, flagset.TypedFlags(cmd.Flags(), flagset.ReadingFlags()...))
		return []string{fmt.Sprintf("run '%s' for details", cmdline.Join(command))}
	}
	return nil
}

// unparsedValue returns the value of a flag at which parsing stopped, or "".
func unparsedValue(args []string, flag string) string {
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, flag+"="); ok {
			return value
		}
		if i > 0 && args[i-1] == flag && !strings.HasPrefix(arg, "-") {
			return arg
		}
	}
	return ""
}
