package edit

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostfield"
)

func completeEdit(args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	switch _, verb := splitEditArgs(args); {
	case len(args) == 0, len(verb) == 1 && verb[0] == "sync":
		return nil, cobra.ShellCompDirectiveDefault
	case len(verb) > 0:
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var out []cobra.Completion
	for _, v := range editing.Verbs() {
		if strings.HasPrefix(v.Name, prefix) {
			out = append(out, cobra.CompletionWithDesc(v.Name, v.Help))
		}
	}
	if len(out) == 0 { // a further path
		return nil, cobra.ShellCompDirectiveDefault
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

// completeSetting completes the FIELD=VALUE of set: fields of the API from its descriptors, and labels from the files at a path.
func completeSetting(cmd *cobra.Command, env *console.Process, path, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if strings.HasPrefix(prefix, "metadata.") {
		return inputs.SelectorCompletions(cmd, env, []string{path}, prefix)
	}
	isLocality, _ := cmd.Flags().GetBool("locality") // edit declares it
	owner := editing.FieldOwner(isLocality)
	directive := cobra.ShellCompDirectiveNoFileComp
	var candidates []cobra.Completion
	if name, _, hasName := strings.Cut(prefix, "="); !hasName {
		directive |= cobra.ShellCompDirectiveNoSpace
		for _, name := range hostfield.Names(owner) {
			candidates = append(candidates, name+"=")
		}
		candidates = append(candidates, "metadata.")
	} else if field, err := hostfield.Parse(name, owner); err == nil {
		for _, value := range append(field.Choices(), author.None) {
			candidates = append(candidates, name+"="+value)
		}
	}
	return slices.DeleteFunc(candidates, func(c cobra.Completion) bool { return !strings.HasPrefix(c, prefix) }), directive
}
