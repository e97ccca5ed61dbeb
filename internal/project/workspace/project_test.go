package workspace

import (
	"io/fs"
	"os"
	"strings"
	"testing"
)

func TestNamedFileFindsALargeBootstrap(t *testing.T) {
	t.Chdir(t.TempDir())
	padding := strings.Repeat("# "+strings.Repeat("x", 1021)+"\n", 9<<10)
	fileSet{"proxy/envoy.yaml": padding + loadingBootstrap("api", "hosts/eds.yaml"), "hosts/eds.yaml": assignmentsNamed("web")}.write(t)

	wantNameMismatch(t, "hosts/eds.yaml", "hosts/eds.yaml")
}

func TestWorkTreeIsWalkedIfGitFails(t *testing.T) {
	t.Chdir(t.TempDir())
	fileSet{
		".git":                "not a repository",
		"hosts/eds.yaml":      assignmentsNamed("web"),
		"ops/edge/envoy.yaml": loadingBootstrap("api", "hosts/eds.yaml"),
	}.write(t)

	for _, argument := range []string{"hosts/eds.yaml", "hosts", "."} {
		wantNameMismatch(t, argument, "hosts/eds.yaml")
	}
}

func wantNameMismatch(t *testing.T, argument, file string) {
	t.Helper()
	got := errorsIn(validatePath(t, argument), file)
	if len(got) != 1 || !strings.HasPrefix(got[0], "eds-cluster-name-mismatch") {
		t.Errorf("%s: got the errors %q, want eds-cluster-name-mismatch", argument, got)
	}
}

// Anybody can have put a bootstrap into a directory such as /tmp.
func TestSearchStopsBeforeASharedDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	fileSet{"shared/envoy.yaml": loadingBootstrap("api", "mine/eds.yaml"), "shared/mine/eds.yaml": assignmentsNamed("web")}.write(t)
	t.Chdir("shared/mine")

	for mode, want := range map[fs.FileMode]int{0o755: 1, 0o777 | fs.ModeSticky: 0} {
		if err := os.Chmod("..", mode); err != nil {
			t.Fatal(err)
		}
		if got := errorsIn(validatePath(t, "eds.yaml"), "eds.yaml"); len(got) != want {
			t.Errorf("mode %v: got the errors %q, want %d", mode, got, want)
		}
	}
}
