package fileflags

import (
	"testing"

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
		excluded := (&Files{exclude: []string{glob}}).Excluded()
		for _, name := range []string{file, workspace.AbsPath(file)} {
			if got := excluded(name); got != want {
				t.Errorf("--exclude %s for %s: got %t, want %t", glob, name, got, want)
			}
		}
	}
}
