package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
)

// selectorWord stands for a selector in the help of flags and verbs.
const selectorWord = "SELECTOR"

// asksForCompletion reports whether a command line comes from a completion script. An alias may put flags before the request.
func asksForCompletion(args []string) bool {
	return slices.Contains(args, cobra.ShellCompRequestCmd) || slices.Contains(args, cobra.ShellCompNoDescRequestCmd)
}

// addCompletions completes the values of flags and verbs in a tree. Other runs go without, because Cobra keeps such flags in a
// global map for as long as the process lives.
func addCompletions(cmd *cobra.Command, env *console.Process) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		complete := completionOf(f, env)
		if complete == nil {
			return
		}
		if err := cmd.RegisterFlagCompletionFunc(f.Name, complete); err != nil {
			panic(err) // two commands share a flag, which every completion shows
		}
	})
	if cmd.Name() == "edit" {
		completeVerbSelectors(cmd, env)
	}

	for _, sub := range cmd.Commands() {
		addCompletions(sub, env)
	}
}

// completionOf returns nil for a flag that is left to the shell.
func completionOf(f *pflag.Flag, env *console.Process) cobra.CompletionFunc {
	values, hasValues := f.Annotations[flagset.ValuesAnnotation]
	form, _ := pflag.UnquoteUsage(f)
	switch {
	case hasValues:
		return cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)
	case flagset.Offers(f, flagset.AssignmentNames):
		return inputs.CompleteNames(env)
	case flagset.Offers(f, flagset.RuleLevels):
		return completeRuleLevels
	case strings.HasPrefix(form, selectorWord):
		return completeSelector(form, env)
	default:
		return nil
	}
}

func completeSelector(form string, env *console.Process) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		out, directive := inputs.SelectorCompletions(cmd, env, args, prefix)
		if strings.HasPrefix(form, selectorWord+"=") { // a value must follow
			directive |= cobra.ShellCompDirectiveNoSpace
		}
		return out, directive
	}
}

// completeVerbSelectors completes a selector after each verb whose help begins with one.
func completeVerbSelectors(cmd *cobra.Command, env *console.Process) {
	others := cmd.ValidArgsFunction
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		takesSelector := func(v editing.Verb) bool { return v.Name == args[1] && strings.HasPrefix(v.Args, selectorWord) }
		if len(args) == 2 && slices.ContainsFunc(editing.Verbs(), takesSelector) {
			return inputs.SelectorCompletions(cmd, env, args[:1], prefix)
		}
		return others(cmd, args, prefix)
	}
}

// completeRuleLevels completes "rule-id=level".
func completeRuleLevels(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	id, _, hasLevel := strings.Cut(prefix, "=")
	if !hasLevel {
		out, _ := flagset.CompleteRules(cmd, args, prefix)
		for i, c := range out {
			id, summary, _ := strings.Cut(c, "\t")
			out[i] = cobra.CompletionWithDesc(id+"=", summary)
		}
		return out, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
	var out []cobra.Completion
	for _, level := range flagset.SeverityNames() {
		out = append(out, id+"="+level)
	}
	return slices.DeleteFunc(out, func(c string) bool { return !strings.HasPrefix(c, prefix) }), cobra.ShellCompDirectiveNoFileComp
}
