//go:build !windows

package checkout

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// layout makes directories and links, written as "name -> target", in a new directory, and returns its real path.
func layout(t *testing.T, entries ...string) string {
	t.Helper()
	top := RealPath(t.TempDir())
	for _, entry := range entries {
		var err error
		if name, target, isLink := strings.Cut(entry, " -> "); isLink {
			err = os.Symlink(strings.ReplaceAll(target, "TOP", top), filepath.Join(top, name))
		} else {
			err = os.MkdirAll(filepath.Join(top, entry), 0o700)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return top
}

func TestOf(t *testing.T) {
	top := layout(t, "git/.git", "git/a/b", "git/module/.git", "other/.git", "plain/a/b", "git/out -> ../other", "plain/out -> ../other", "current -> plain")
	for _, tt := range []struct{ cwd, arg, file, want string }{
		{"git/a", "b", "b/x", "git"},
		{".", ".", "git/a/x", "git"},
		{"git", ".", "module/x", "git/module"},
		{"git", ".", "out/x", "git"},
		{"git", "out", "out/x", "git"},
		{"plain", ".", "out/x", "plain"},
		{".", "plain", "plain/a/b/x", "plain"},
		{".", "plain/*/b/x", "plain/a/b/x", "plain"},
		{".", "current", "current/a/x", "plain"},
		{"plain", "a/b", "a/x", "plain/a"},
		{"git", "a", "../plain/a/x", "plain/a"},
	} {
		t.Chdir(filepath.Join(top, tt.cwd))
		var s Scope
		s.Add(tt.arg)
		if got := s.Of(tt.file); got != filepath.Join(top, tt.want) {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}

func TestDestination(t *testing.T) {
	top := layout(t, "repo/.git", "repo/a", "outside", "repo/in -> a/new", "repo/abs -> TOP/repo/a/new", "repo/out -> ../outside/new",
		"repo/dir -> ../outside", "repo/chain -> out", "repo/config -> .git/config", "repo/loop -> loop")
	t.Chdir(filepath.Join(top, "repo"))
	for name, want := range map[string]string{
		"a/new": "repo/a/new", "in": "repo/a/new", "abs": "repo/a/new", "../outside/new": "outside/new", ".git/report": "repo/.git/report", "loop": "repo/loop",
		"out": "", "dir/new": "", "chain": "", "config": "", top + "/repo/out": "",
	} {
		d, err := new(Scope).Destination(name)
		if want == "" && !errors.Is(err, ErrLeaves) || want != "" && d.Path != filepath.Join(top, want) {
			t.Errorf("%s: got %q, %v; want %q", name, d.Path, err, want)
		}
	}
}

func TestOpenDirRefusesALaterLink(t *testing.T) {
	t.Chdir(filepath.Join(layout(t, "repo/.git", "outside"), "repo"))
	d, err := new(Scope).Destination("a/report")
	if err := errors.Join(err, os.Symlink("../outside", "a")); err != nil {
		t.Fatal(err)
	}
	if dir, _, err := d.OpenDir(); err == nil {
		t.Errorf("opened %s", dir.Name())
	}
}

func TestRelative(t *testing.T) {
	top := layout(t, "git/.git", "git/a", "plain", "link -> git")
	for _, tt := range []struct{ cwd, file, want string }{
		{"git/a", "x", "a/x"},
		{"git/a", top + "/link/a/x", "a/x"},
		{"plain", top + "/git/a/x", "a/x"},
		{"plain", top + "/plain/x", "x"},
		{"plain", "../x", "../x"},
	} {
		t.Chdir(filepath.Join(top, tt.cwd))
		if got := new(Scope).Relative(tt.file); got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}
