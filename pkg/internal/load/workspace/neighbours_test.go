package workspace

import (
	"io/fs"
	"os"
	"testing"
)

func TestSearchStopsBeforeASharedDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	project{"shared/envoy.yaml": loadingBootstrap("api", "mine/eds.yaml"), "shared/mine/eds.yaml": assignmentsNamed("web")}.write(t)
	for mode, want := range map[fs.FileMode]int{0o755: 1, 0o777 | fs.ModeSticky: 0} {
		if err := os.Chmod("shared", mode); err != nil {
			t.Fatal(err)
		}
		if got := errorsIn(validatePath(t, "shared/mine/eds.yaml"), "shared/mine/eds.yaml"); len(got) != want {
			t.Errorf("mode %v: got the errors %q, want %d", mode, got, want)
		}
	}
}

func TestFailureOfGitGetsOneNote(t *testing.T) {
	t.Chdir(t.TempDir())
	project{
		".git":         "not a repository",
		"a/eds.yaml":   assignmentsNamed("web"),
		"a/other.yaml": assignmentsNamed("api"),
		"b/eds.yaml":   assignmentsNamed("web"),
		"b/envoy.yaml": loadingBootstrap("web", "./eds.yaml"),
	}.write(t)
	for name, want := range map[string]int{"a/eds.yaml": 1, "a": 1, "b": 1, "b/envoy.yaml": 0, ".": 0} {
		inv, v, err := openWith(t, Config{}).Examine(t.Context(), []string{name})
		if err != nil {
			t.Fatal(err)
		}
		if len(inv.Notes) != want || len(v.Notes) != want || want > 0 && v.Notes[0].Code != "search-incomplete" {
			t.Errorf("%s: got the notes %v and %v, want %d", name, inv.Notes, v.Notes, want)
		}
	}
}
