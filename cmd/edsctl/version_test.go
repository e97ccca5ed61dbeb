package main

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

func TestVersionMatchesChangelog(t *testing.T) {
	changelog, err := os.ReadFile("../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	heading := regexp.MustCompile(`(?m)^## (\d\S+)`).FindSubmatch(changelog)
	if heading == nil {
		t.Fatal("CHANGELOG.md has no section")
	}
	if got := string(heading[1]); got != version {
		t.Errorf("the top section of CHANGELOG.md is %s, but version.go says %s", got, version)
	}
}

// TestReleaseNotes runs the first step of a release, with the version that the Makefile reads from version.go.
func TestReleaseNotes(t *testing.T) {
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip("make is not installed")
	}
	t.Parallel()
	testcache.DependOn(t, "../../Makefile", "../../CHANGELOG.md")
	releaseNotes := func(tag string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "make", "--silent", "--no-print-directory", "-C", "../..", "release-notes", "TAG="+tag)
		cmd.Env = append(cmd.Environ(), "MAKEFLAGS=")
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	notes, err := releaseNotes("v" + version)
	if err != nil || !strings.Contains(notes, "\n- ") || strings.Contains(notes, "\n## ") {
		t.Errorf("want one section of the changelog, got %v:\n%s", err, notes)
	}
	if link := "/blob/v" + version + "/CHANGELOG.md#try-the-new-release"; !strings.Contains(notes, link) {
		t.Errorf("the notes do not link to %s:\n%s", link, notes)
	}
	for _, tag := range []string{"", version, "v0.4.0", "v" + version + "-rc1"} {
		if out, err := releaseNotes(tag); err == nil || !strings.Contains(out, "must be v"+version) {
			t.Errorf("the tag %q was not refused: %v\n%s", tag, err, out)
		}
	}
}
