package cli

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/lint"
	"github.com/edsctl/edsctl/pkg/selector"
)

func newCompletionCmd(env *Env) *cobra.Command {
	shells := []string{"bash", "fish", "powershell", "zsh"}
	return &cobra.Command{
		Use:   "completion bash|fish|powershell|zsh",
		Short: "Print a completion script for a shell",
		Long: `Print a script that completes commands, flags, flag values, rule ids, assignment names and selectors.

  source <(edsctl completion bash)
  edsctl completion zsh > "${fpath[1]}/_edsctl"
  edsctl completion fish > ~/.config/fish/completions/edsctl.fish
  edsctl completion powershell | Out-String | Invoke-Expression`,
		Args: usage(func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("give one shell: %s", strings.Join(shells, ", "))
			}
			if _, err := oneOf(args[0], shells); err != nil {
				return fmt.Errorf("shell %q: %w", args[0], err)
			}
			return nil
		}),
		ValidArgs:   words(shells),
		Annotations: plain(),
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

// completeNames completes the names of the assignments in the files that are named so far. It works on what it can
// read and is silent about the rest.
func completeNames(env *Env) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		ws, err := workspace.Open(cmd.Context(), workspace.Config{Input: input.Options{Stdin: env.Stdin}})
		if err != nil {
			return nil, cobra.ShellCompDirectiveError
		}
		files, _ := ws.Find(cmd.Context(), args)
		seen := map[string]bool{}
		for _, file := range files {
			if file.Name == input.Stdin {
				continue // it would wait for the user
			}
			for _, r := range ws.Read(cmd.Context(), file).Resources {
				if strings.HasPrefix(r.Name, prefix) {
					seen[r.Name] = true
				}
			}
		}
		return words(slices.Sorted(maps.Keys(seen))), cobra.ShellCompDirectiveNoFileComp
	}
}

// selectorWord stands for a selector in the help of flags and verbs.
const selectorWord = "SELECTOR"

// completeSelectors makes the flags and verbs of a command complete a selector wherever their help begins with one.
func completeSelectors(cmd *cobra.Command, env *Env) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		form, _ := pflag.UnquoteUsage(f)
		if !strings.HasPrefix(form, selectorWord) {
			return
		}
		completeFlag(cmd, f.Name, func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
			out, directive := selectorCompletions(cmd, env, args, prefix)
			if strings.HasPrefix(form, selectorWord+"=") { // a value must follow
				directive |= cobra.ShellCompDirectiveNoSpace
			}
			return out, directive
		})
	})
	if cmd.Name() != "edit" {
		return
	}
	others := cmd.ValidArgsFunction
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		takesSelector := func(v editVerb) bool { return v.name == args[1] && strings.HasPrefix(v.args, selectorWord) }
		if len(args) == 2 && slices.ContainsFunc(editVerbs(), takesSelector) {
			return selectorCompletions(cmd, env, args[:1], prefix)
		}
		return others(cmd, args, prefix)
	}
}

// completionTime limits the reading of files while the shell waits.
const completionTime = 2 * time.Second

// selectorCompletions completes a selector from the files among the paths. It contacts no live source.
func selectorCompletions(cmd *cobra.Command, env *Env, paths []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(paths) == 0 {
		paths = []string{"."}
	}
	paths = slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return path == "-" }) // it would wait for the user
	ctx, cancel := context.WithTimeout(cmd.Context(), completionTime)
	defer cancel()
	name, _ := cmd.Flags().GetString("name")
	var assignments []*endpointv3.ClusterLoadAssignment
	config := workspace.Config{Input: input.Options{Stdin: env.Stdin}}
	for _, a := range assignmentsIn(ctx, config, paths) {
		if name != "" && !a.HasName(name) {
			continue
		}
		cluster := a.Name
		if a.Cluster != nil {
			cluster = a.Cluster.Message.GetName()
		}
		assignments = append(assignments, selector.InCluster(a.Assignment, cluster))
	}
	out := selector.Complete(prefix, assignments...)
	if slices.ContainsFunc(out, func(term string) bool { return strings.HasSuffix(term, "=") }) {
		return out, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

// completeRules completes the ids of rules, with their summaries.
func completeRules(_ *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var out []cobra.Completion
	for _, rule := range lint.Rules() {
		if strings.HasPrefix(rule.ID, prefix) {
			out = append(out, cobra.CompletionWithDesc(rule.ID, rule.Summary))
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

// completeRuleLevels completes "rule-id=level".
func completeRuleLevels(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	id, _, hasLevel := strings.Cut(prefix, "=")
	if !hasLevel {
		out, _ := completeRules(cmd, args, prefix)
		for i, c := range out {
			id, summary, _ := strings.Cut(c, "\t")
			out[i] = cobra.CompletionWithDesc(id+"=", summary)
		}
		return out, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
	var out []cobra.Completion
	for _, level := range severityNames() {
		out = append(out, id+"="+level)
	}
	return slices.DeleteFunc(out, func(c string) bool { return !strings.HasPrefix(c, prefix) }), cobra.ShellCompDirectiveNoFileComp
}
