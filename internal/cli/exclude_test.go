package cli_test

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

func TestExcludeGlobs(t *testing.T) {
	t.Parallel()
	const file = "deploy/old/eds.yaml"
	for glob, want := range map[string]bool{
		"old":                           true,
		"./old":                         false,
		"./deploy":                      true,
		workspace.AbsPath("deploy/old"): true,
		workspace.AbsPath("../**/old"):  true,
		workspace.AbsPath("old"):        false,
	} {
		var files fileflags.Files
		cmd := &cobra.Command{}
		files.BindPaths(cmd)
		if err := cmd.Flags().Set("exclude", glob); err != nil {
			t.Fatal(err)
		}

		excluded := files.Excluded()
		for _, name := range []string{file, workspace.AbsPath(file)} {
			if got := excluded(name); got != want {
				t.Errorf("--exclude %s for %s: got %t, want %t", glob, name, got, want)
			}
		}
	}
}
