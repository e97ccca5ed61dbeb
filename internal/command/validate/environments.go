package validate

import (
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// assertionScope tells whether the run sees every assignment of the project. It names the environments that --fix leaves out.
func (o *validateOptions) assertionScope(cmd *cobra.Command, env *console.Process, settings *settings.File, args []string) workspace.AssertionScope {
	if !fileflags.CoversProject(settings, args) {
		return workspace.SelectedAssertions
	}

	isNarrowed := o.name != "" || cmd.Flags().Changed("exclude")
	for _, e := range settings.Environments {
		if o.fix && e.Render != "" {
			console.PrintLine(env.Stderr, "note: environment %q is not checked, because --fix renders nothing", e.Name)
			isNarrowed = true
		}
	}

	if isNarrowed || len(settings.Assertions) == 0 || gittree.IsSparse(cmd.Context(), env.Scope.WorkTree(".")) {
		return workspace.SelectedAssertions
	}
	return workspace.ProjectAssertions
}
