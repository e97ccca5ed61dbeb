package workspace

import (
	"io/fs"
	"os"
	"strings"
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

func TestWorkTreeIsWalkedIfGitFails(t *testing.T) {
	t.Chdir(t.TempDir())
	project{
		".git":                "not a repository",
		"hosts/eds.yaml":      assignmentsNamed("web"),
		"ops/edge/envoy.yaml": loadingBootstrap("api", "hosts/eds.yaml"),
	}.write(t)
	for _, name := range []string{"hosts/eds.yaml", "hosts", "."} {
		got := errorsIn(validatePath(t, name), "hosts/eds.yaml")
		if len(got) != 1 || !strings.HasPrefix(got[0], "eds-cluster-name-mismatch") {
			t.Errorf("%s: got the errors %q, want eds-cluster-name-mismatch", name, got)
		}
	}
}
