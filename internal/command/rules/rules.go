package rules

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/report/layout"
)

func NewCommand(env *console.Process) *cobra.Command {
	var outputs []output.Target
	cmd := &cobra.Command{
		Use:   "rules [ID]...",
		Short: "List or explain the validation rules",
		Long: `List the validation rules. Given rule ids, show what Envoy and gRPC do in each case, with a bad and a good example.

` + rulesHelp,
		Example: `  edsctl rules
  edsctl rules endpoint-weight-zero
  edsctl rules -o json`,
		GroupID:           flagset.GroupCheck,
		ValidArgsFunction: flagset.CompleteRules,
		RunE: func(cmd *cobra.Command, args []string) error {
			return runRules(cmd, env, outputs, args)
		},
	}
	output.TextOrJSONVar(cmd, &outputs, "text")
	return cmd
}

func runRules(cmd *cobra.Command, env *console.Process, outputs []output.Target, ids []string) error {
	rules := lint.Rules()
	if len(ids) > 0 {
		rules = nil
		for _, id := range ids {
			rule, err := flagset.LookupRule(id)
			if err != nil {
				return exit.UsageError(fmt.Errorf("rules: %w", err))
			}
			rules = append(rules, *rule)
		}
	}
	write := func(w io.Writer, format string, o layout.Options) error {
		switch {
		case format == "json":
			return writeJSON(w, rules)
		case len(ids) > 0:
			return writeExplanation(w, rules, o)
		default:
			return writeList(w, rules, o)
		}
	}
	return output.WriteTargets(cmd.Context(), env, outputs, write, output.RenderOptions(cmd, env))
}

const rulesHelp = `A finding has an effect on each client: crash, reject, drop, ignore, rewrite, warn or none. Its severity depends on the
clients selected with --client:

  error     a selected client rejects the resource or crashes
  warning   it accepts the resource, but drops, ignores, rewrites or warns
  info      only another client is affected

Some rules have a fixed severity instead. Override a severity with --rule ID=LEVEL or in .edsctl.yaml. To ignore one finding,
write "# edsctl:ignore ID -- reason" on or above its line.

A verdict is what a client does with the whole resource: accept, reject, crash, ignore (neither ACK nor NACK), not_applicable
or unknown. Its message is the first error that the client would log. Disabling a rule or ignoring a finding does not change it.`
