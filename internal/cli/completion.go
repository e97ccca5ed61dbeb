package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
)

func newCompletionCmd(env *console.Process) *cobra.Command {
	shells := []string{"bash", "fish", "powershell", "zsh"}
	return &cobra.Command{
		Use:   "completion bash|fish|powershell|zsh",
		Short: "Print a completion script for a shell",
		Long: `Print a script that completes commands, flags, flag values, rule ids, assignment names and selectors.

  source <(edsctl completion bash)
  edsctl completion zsh > "${fpath[1]}/_edsctl"
  edsctl completion fish > ~/.config/fish/completions/edsctl.fish
  edsctl completion powershell | Out-String | Invoke-Expression`,
		Args: flagset.CheckArgs(func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return exit.WithUsage(fmt.Errorf("give one shell: %s", strings.Join(shells, ", ")))
			}
			if _, err := flagset.OneOf(args[0], shells); err != nil {
				return fmt.Errorf("shell %q: %w", args[0], err)
			}
			return nil
		}),
		ValidArgs:   flagset.Completions(shells),
		Annotations: flagset.WithoutSettings(),
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			switch strings.ToLower(args[0]) {
			case "bash":
				return root.GenBashCompletionV2(env.Stdout, true)
			case "fish":
				return writeAnchored(env.Stdout, func(w io.Writer) error { return root.GenFishCompletion(w, true) })
			case "powershell":
				return root.GenPowerShellCompletionWithDesc(env.Stdout)
			default:
				return writeAnchored(env.Stdout, root.GenZshCompletion)
			}
		},
	}
}

// writeAnchored writes a script of cobra's with a stricter pattern for "--flag=". The original also matches inside a value, such
// as "duplicate-endpoint=of", and the shell then inserts that part a second time.
func writeAnchored(w io.Writer, generate func(io.Writer) error) error {
	var script strings.Builder
	if err := generate(&script); err != nil {
		return err
	}
	_, err := io.WriteString(w, strings.ReplaceAll(script.String(), `'-.*='`, `'^-[^=]*='`))
	return err
}
