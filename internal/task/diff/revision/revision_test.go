package revision

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func git(t *testing.T, args ...string) {
	t.Helper()
	identity := []string{"-c", "user.name=Test", "-c", "user.email=test@example.com"}
	if out, err := exec.CommandContext(t.Context(), "git", append(identity, args...)...).CombinedOutput(); err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
}

type files map[string]string

func (f files) write(t *testing.T) {
	t.Helper()
	for name, text := range f {
		must(t, os.MkdirAll(filepath.Dir(name), 0o700))
		must(t, os.WriteFile(name, []byte(text), 0o600))
	}
}

// enterChange changes to a new repository with one commit, and a staged change from its files to others.
func enterChange(t *testing.T, committed, staged files) {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	t.Chdir(t.TempDir())
	for _, name := range []string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"} { // set in a hook
		t.Setenv(name, "")
		must(t, os.Unsetenv(name))
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")

	git(t, "init")
	committed.write(t)
	git(t, "add", "--all")
	git(t, "commit", "--message", "base")

	git(t, "rm", "-r", ".")
	staged.write(t)
	git(t, "add", "--all")
}

func againstHead(t *testing.T, paths ...string) Options {
	t.Helper()
	return against(t, "HEAD", paths...)
}

// against returns options that exclude the directory vendor.
func against(t *testing.T, revision string, paths ...string) Options {
	t.Helper()
	disk := input.Disk(nil)
	base, err := gittree.Open(t.Context(), revision, disk)
	must(t, err)
	t.Cleanup(func() { _ = base.Close() })

	in := input.Options{Tree: disk, MaxBytes: input.DefaultMaxBytes, Exclude: func(name string) bool { return name == "vendor" }}
	return Options{Base: base, BaseName: revision, Paths: paths, Config: workspace.Config{Input: in}}
}

func resolve(t *testing.T, o Options) *Sides {
	t.Helper()
	s, err := Resolve(t.Context(), o)
	must(t, err)
	return s
}

func TestPathsOfEachSide(t *testing.T) {
	const assignment = "cluster_name: web\nendpoints: []\n"
	enterChange(t,
		files{"gone.yaml": "a: 1", "from/web.yaml": assignment, "app/.docker/a.yaml": "b: 1", "vendor/.ci/a.yaml": "c: 1"},
		files{"added.yaml": "d: 1", "to/web.yaml": assignment, "app/.docker/a.yaml": "b: 2", "vendor/.ci/a.yaml": "c: 2"})

	for _, c := range []struct{ name, paths, was, now string }{
		{"whole checkout", "", ". app/.docker", ". app/.docker"},
		{"hidden directory", "app", "app app/.docker", "app app/.docker"},
		{"deleted file", "gone.yaml", "gone.yaml", ""},
		{"added file", "added.yaml", "", "added.yaml"},
		{"unknown file", "typo.yaml", "", "typo.yaml"},
		{"glob", "gone*.yaml", "gone*.yaml", ""},
		{"moved file", "to/web.yaml", "from/web.yaml", "to/web.yaml"},
		{"directory of a moved file", "to", "from", "to"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := resolve(t, againstHead(t, strings.Fields(c.paths)...))
			equal(t, "old paths", strings.Join(s.Old.Paths, " "), c.was)
			equal(t, "new paths", strings.Join(s.New.Paths, " "), c.now)
		})
	}

	t.Run("only the moved file is read in its old directory", func(t *testing.T) {
		s := resolve(t, againstHead(t, "to"))
		equal(t, "origins", s.Checkout.Origins, map[string]string{"to/web.yaml": "from/web.yaml"})
		equal(t, "moved file excluded", s.Old.Config.Input.Exclude("from/web.yaml"), false)
		equal(t, "other file excluded", s.Old.Config.Input.Exclude("gone.yaml"), true)
	})
}

func TestPathsWithoutVersionsAreRefused(t *testing.T) {
	enterChange(t, files{".gitignore": "out\n"}, files{".gitignore": "out\n", "out/a.yaml": "a: 1"})

	_, err := Resolve(t.Context(), againstHead(t, "-"))
	equal[error](t, "standard input", err, NotFileError{"-"})

	_, err = Resolve(t.Context(), againstHead(t, "out"))
	equal(t, "ignored directory", fmt.Sprint(err), "out: git has no version of it, because it is ignored, in a submodule or outside the checkout")
}

func TestOldSideHasOldSettings(t *testing.T) {
	enterChange(t,
		files{"prod.env": "PORT=80\nZONE=a\n"},
		files{"prod.env": "PORT=81\n", "added.env": "NEW=1\n", "cds.yaml": "name: web", "a.yaml": "a: 1", "vendor/b.yaml": "b: 1"})
	files{"local.env": "USER=me\n"}.write(t)

	o := againstHead(t)
	o.Config.ClusterFile = "cds.yaml"
	o.EnvFiles = []placeholder.EnvFile{
		{Name: "prod.env", Values: map[string]string{"PORT": "81"}},
		{Name: "added.env", Values: map[string]string{"NEW": "1"}},
		{Name: "local.env", Values: map[string]string{"USER": "me"}},
	}
	o.Overrides = []map[string]string{{"ZONE": "b"}}
	o.Config.Variables = placeholder.MergeVariables(o.EnvFiles, o.Overrides)
	s := resolve(t, o)

	equal(t, "old variables", s.Old.Config.Variables, map[string]string{"PORT": "80", "ZONE": "b", "USER": "me"})
	equal(t, "shared parses", s.Old.Config.ParsedOnce, nil)
	equal(t, "old cluster file", s.Old.Config.ClusterFile, "")
	equal(t, "new cluster file", s.New.Config.ClusterFile, "cds.yaml")
	equal(t, "changed files", s.Checkout.Changed, []string{"a.yaml"})
}

func TestProjectComesFromRevision(t *testing.T) {
	enterChange(t, files{".edsctl.yaml": "exclude: [old]\n"}, files{".edsctl.yaml": "exclude: [new]\n", "app/a.yaml": "a: 1"})
	t.Chdir("app")

	project, err := Project(t.Context(), againstHead(t).Base, "HEAD", func() settings.Known { return settings.Known{} })
	must(t, err)
	equal(t, "excludes", project.Exclude, []string{"old"})
	equal(t, "directory", project.Dir, filepath.ToSlash(workspace.AbsPath("..")))
}

func TestCommandsRenderEachVersion(t *testing.T) {
	enterChange(t, files{"values": "[web]\nport = 80\n"}, files{"values": "[web]\nport = 81\n"})
	command, err := rendering.Parse("prod=git config --file values web.port")
	must(t, err)

	mayExit := false
	o := againstHead(t)
	o.Commands = []rendering.Command{command}
	o.DelayExit = func(context.Context) func() { return func() { mayExit = true } }
	s := resolve(t, o)

	equal(t, "paths", s.Old.Paths, []string{".", "render://prod"})
	equal(t, "old output", string(s.Old.Config.Renderings[0].Data), "80\n")
	equal(t, "new output", string(s.New.Config.Renderings[0].Data), "81\n")
	equal(t, "may exit", mayExit, true)
}
