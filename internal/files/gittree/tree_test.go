package gittree_test

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func git(t *testing.T, args ...string) string {
	t.Helper()
	identity := []string{"-c", "user.name=Test", "-c", "user.email=test@example.com"}
	out, err := exec.CommandContext(t.Context(), "git", append(identity, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func write(t *testing.T, name, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(name), 0o700))
	must(t, os.WriteFile(name, []byte(text), 0o600))
}

func commit(t *testing.T) string {
	t.Helper()
	git(t, "add", "--all")
	git(t, "commit", "--quiet", "--allow-empty", "--message", "change")
	return git(t, "rev-parse", "HEAD")
}

// enterDirectory changes to an empty directory in which git sees neither the user's settings nor an outer repository.
func enterDirectory(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"} { // set in a hook
		t.Setenv(name, "")
		must(t, os.Unsetenv(name))
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(dir))
}

// enterRepository changes to a new repository that has the files in one commit on main.
func enterRepository(t *testing.T, files map[string]string) {
	t.Helper()
	enterDirectory(t)
	git(t, "init", "--quiet", "--initial-branch=main")
	for name, text := range files {
		write(t, name, text)
	}
	commit(t)
}

func open(t *testing.T, revision string) *gittree.Tree {
	t.Helper()
	tree, err := gittree.Open(t.Context(), revision, input.Disk(strings.NewReader("piped")))
	must(t, err)
	t.Cleanup(func() { _ = tree.Close() }) // the context has ended git by then
	return tree
}

// checkContent compares the text of files, or "error: " and the error, with want.
func checkContent(t *testing.T, tree *gittree.Tree, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	for name := range want {
		data, err := tree.ReadFile(t.Context(), name, 100)
		got[name] = string(data)
		if err != nil {
			got[name] = "error: " + err.Error()
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestReadFile(t *testing.T) {
	enterRepository(t, map[string]string{
		".gitignore": "build/\n", "top": "top", "app/edited": "old\n", "app/deleted": "gone", "app/empty": "", "app/zwei wörter": "odd",
	})
	write(t, "app/edited", "new")
	write(t, "app/added", "added")
	write(t, "app/build/out", "ignored")
	must(t, os.Remove("app/deleted"))
	outside := filepath.Join(t.TempDir(), "outside")
	write(t, outside, "outside")
	t.Chdir("app")
	before := git(t, "status", "--porcelain")

	tree := open(t, "HEAD")
	checkContent(t, tree, map[string]string{
		"edited":           "old\n",
		tree.Abs("edited"): "old\n",
		"deleted":          "gone",
		"empty":            "",
		"zwei wörter":      "odd",
		"../top":           "top",
		"added":            "error: " + fs.ErrNotExist.Error(),
		".":                "error: is a directory",
		"build/out":        "ignored",
		outside:            "outside",
		input.Stdin:        "piped",
	})
	for name, want := range map[string]bool{"edited": true, "deleted": true, "added": true, "build/out": false, outside: false} {
		if got := tree.Tracks(name); got != want {
			t.Errorf("Tracks(%q) = %v, want %v", name, got, want)
		}
	}
	if got := tree.Root(); got != ".." {
		t.Errorf("got the root %q, want ..", got)
	}
	must(t, tree.Close())
	if after := git(t, "status", "--porcelain"); after != before {
		t.Errorf("the status changed from %q to %q", before, after)
	}
}

func TestSizeLimit(t *testing.T) {
	enterRepository(t, map[string]string{"full": strings.Repeat("x", 100), "large": strings.Repeat("x", 101), "next": "next"})
	tree := open(t, "HEAD")
	_, err := tree.ReadFile(t.Context(), "large", 100)
	if tooLarge, ok := errors.AsType[*input.TooLargeError](err); !ok || tooLarge.Limit != 100 {
		t.Errorf("got %v, want a TooLargeError with the limit 100", err)
	}
	// The refused content must not be taken for the next reply.
	checkContent(t, tree, map[string]string{"next": "next", "full": strings.Repeat("x", 100)})
}

func TestDirectories(t *testing.T) {
	// Git sorts the directory "a" after "a.yaml".
	enterRepository(t, map[string]string{"d/a/x": "", "d/a.yaml": "12345", "d/b": ""})
	must(t, os.RemoveAll("d"))
	write(t, "d/new", "")
	tree := open(t, "HEAD")
	entries, err := tree.ReadDir("d")
	must(t, err)
	var got []string
	for _, e := range entries {
		got = append(got, fs.FormatDirEntry(e))
	}
	if diff := cmp.Diff([]string{"d a/", "- a.yaml", "- b"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	info, err := tree.Stat("d/a.yaml")
	must(t, err)
	if info.Size() != 5 || !info.Mode().IsRegular() {
		t.Errorf("got %s, want a regular file of 5 bytes", fs.FormatFileInfo(info))
	}
	if _, err := tree.Stat("d/new"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Stat of a new file: got %v", err)
	}
	if _, err := tree.ReadDir("d/b"); err == nil {
		t.Error("ReadDir accepts a file")
	}
}

func TestLinksOfTheRevision(t *testing.T) {
	enterRepository(t, map[string]string{"v1/conf/eds": "one", "v1/sibling": "sibling", "v2/conf/eds": "two"})
	for link, target := range map[string]string{"current": "v1/conf", "chain": "current/eds", "loop": "loop", "dangling": "none"} {
		if err := os.Symlink(target, link); err != nil {
			t.Skip(err)
		}
	}
	commit(t)
	must(t, os.Remove("current"))
	must(t, os.Symlink("v2/conf", "current"))
	tree := open(t, "HEAD")
	checkContent(t, tree, map[string]string{
		"current/eds":        "one",
		"chain":              "one",
		"current/../sibling": "sibling",
		"loop":               "error: too many levels of symbolic links",
		"dangling":           "error: " + fs.ErrNotExist.Error(),
	})
	path, err := tree.RealPath("chain")
	must(t, err)
	if got := tree.Rel(path); got != "v1/conf/eds" {
		t.Errorf("got the real path %q, want v1/conf/eds", got)
	}
}

func TestChanges(t *testing.T) {
	enterRepository(t, map[string]string{"before": "moves", "deleted": "goes", "edited": "old", "same": "stays"})
	setSubmodule := func(digit string) {
		git(t, "update-index", "--add", "--cacheinfo", "160000,"+strings.Repeat(digit, 40)+",module")
	}
	write(t, "module/file", "in the submodule")
	setSubmodule("1")
	git(t, "commit", "--quiet", "--message", "add a submodule")
	setSubmodule("2")
	git(t, "mv", "before", "after")
	must(t, os.Remove("deleted"))
	write(t, "edited", "changed")
	write(t, "added", "untracked")

	tree := open(t, "HEAD")
	checkContent(t, tree, map[string]string{"module/file": "in the submodule"})
	for _, findRenames := range []bool{false, true} {
		want := gittree.Changes{RenamedFrom: map[string]string{}, Submodules: []string{tree.Abs("module")}, Untracked: []string{tree.Abs("added")}}
		for _, name := range []string{"after", "before", "deleted", "edited", "module"} {
			want.Files = append(want.Files, tree.Abs(name))
		}
		if findRenames {
			want.RenamedFrom[tree.Abs("after")] = tree.Abs("before")
		}
		got, err := tree.Changes(t.Context(), findRenames)
		must(t, err)
		slices.Sort(got.Files)
		got.Files = slices.DeleteFunc(got.Files, func(name string) bool { return name == tree.Abs("same") }) // it may count as touched
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("findRenames %v (-want +got):\n%s", findRenames, diff)
		}
	}
}

func TestOpenErrors(t *testing.T) {
	diverged := func(t *testing.T) {
		enterRepository(t, nil)
		git(t, "checkout", "--quiet", "--orphan", "topic")
		write(t, "a", "")
		commit(t)
	}
	shallow := func(t *testing.T) {
		enterRepository(t, nil)
		git(t, "checkout", "--quiet", "-b", "topic")
		write(t, ".git/shallow", commit(t)+"\n")
	}
	tagged := func(t *testing.T) {
		enterRepository(t, nil)
		git(t, "update-ref", "refs/remotes/origin/main", "HEAD")
		git(t, "tag", "origin/main", commit(t))
	}
	withoutGit := func(t *testing.T) { t.Setenv("PATH", t.TempDir()) }
	tests := []struct {
		name                string
		setUp               func(*testing.T)
		revision, err, hint string
	}{
		{"no git", withoutGit, "main", "git is not installed", "install git"},
		{"no checkout", enterDirectory, "main", "not in a usable git checkout: git rev-parse: ", ""},
		{"unknown revision", diverged, "mian", `unknown revision "mian"`, "git branch --all"},
		{"revision like an option", diverged, "--all", `unknown revision "--all"`, "git branch --all"},
		{"tag named like a branch", tagged, "origin/main", "is ambiguous", "refs/remotes/origin/main"},
		{"unrelated history", diverged, "main", "no common ancestor", ""},
		{"branch not fetched", shallow, "other", `"other" in this shallow clone`, "--unshallow"},
		{"history not fetched", shallow, "main", "shallow clone lacks the common ancestor", "--unshallow"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.setUp(t)
			_, err := gittree.Open(t.Context(), tt.revision, input.Disk(nil))
			if err == nil || !strings.Contains(err.Error(), tt.err) {
				t.Fatalf("got the error %v, want %q", err, tt.err)
			}
			if got := strings.Join(hint.Of(err), "\n"); !strings.Contains(got, tt.hint) || (got == "") != (tt.hint == "") {
				t.Errorf("got the hint %q, want %q", got, tt.hint)
			}
		})
	}
}

func TestSpelling(t *testing.T) {
	enterRepository(t, map[string]string{"Deploy/eds.yaml": "a"})
	tree := open(t, "HEAD")
	if _, err := os.Stat("deploy"); err != nil { // a link stands in for a disk that ignores case
		if got := tree.Spelling("deploy"); got != "deploy" {
			t.Errorf("a missing directory became %q", got)
		}
		must(t, os.Symlink("Deploy", "deploy"))
	}
	want := map[string]string{"deploy": "Deploy", "deploy/*.yaml": "Deploy/*.yaml", "./Deploy/": "./Deploy/", "": ""}
	if alias := filepath.Join(t.TempDir(), "alias"); os.Symlink(tree.Abs("."), alias) == nil {
		want[filepath.Join(alias, "deploy", "eds.yaml")] = "Deploy/eds.yaml"
	}
	for name, spelling := range want {
		if got := tree.Spelling(name); got != spelling {
			t.Errorf("Spelling(%q) = %q, want %q", name, got, spelling)
		}
	}
}
