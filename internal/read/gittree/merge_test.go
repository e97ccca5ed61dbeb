package gittree_test

import (
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/gittree"
)

const (
	deleted = "(deleted)"
	missing = "error: file does not exist"
)

func apply(t *testing.T, files map[string]string) {
	t.Helper()
	for name, text := range files {
		if text == deleted {
			must(t, os.Remove(name))
		} else {
			write(t, name, text)
		}
	}
}

// fork commits some changes on main, and leaves others uncommitted on a branch that lacks that commit.
func fork(t *testing.T, original, onMain, onBranch map[string]string) {
	t.Helper()
	enterRepository(t, original)
	git(t, "branch", "topic")
	apply(t, onMain)
	commit(t)
	git(t, "checkout", "--quiet", "topic")
	apply(t, onBranch)
}

func mergeIntoMain(t *testing.T) (gittree.Merge, error) {
	t.Helper()
	tip := open(t, "main")
	ancestor, err := tip.Ancestor(t.Context())
	must(t, err)
	changes, err := tip.Changes(t.Context(), false)
	must(t, err)
	return tip.Merge(t.Context(), ancestor, changes)
}

func TestMerge(t *testing.T) {
	const lines = "a\nb\nc\nd\n"
	tests := []struct {
		name                       string
		original, onMain, onBranch string
		before, after              string
	}{
		{"only-main", "a", "main", "", "main", "main"},
		{"only-branch", "a", "", "branch", "a", "branch"},
		{"touched", "a", "main", "a", "main", "main"},
		{"same-edit", "a", "b", "b", "b", "b"},
		{"other-lines", lines, "A\nb\nc\nd\n", "a\nb\nc\nD\n", "A\nb\nc\nd\n", "A\nb\nc\nD\n"},
		{"main/added", "", "main", "", "main", "main"},
		{"branch/added", "", "", "branch", missing, "branch"},
		{"deleted-on-main", "a", deleted, "", missing, missing},
		{"deleted-on-branch", "a", "", deleted, "a", missing},
		{"deleted-on-both", "a", deleted, deleted, missing, missing},
		{"conflict/added", "", "main", "branch", missing, "branch"},
		{"conflict/binary", "\x00" + lines, "\x00A\nb\nc\nd\n", "\x00a\nb\nc\nD\n", "\x00" + lines, "\x00a\nb\nc\nD\n"},
		{"conflict/deleted-on-branch", "a", "main", deleted, "a", missing},
		{"conflict/deleted-on-main", "a", deleted, "branch", "a", "branch"},
		{"conflict/same-line", "a", "main", "branch", "a", "branch"},
	}
	versions := [3]map[string]string{{}, {}, {}}
	before, after := map[string]string{}, map[string]string{}
	var conflicts []string
	for _, tt := range tests {
		for i, text := range []string{tt.original, tt.onMain, tt.onBranch} {
			if text != "" {
				versions[i][tt.name] = text
			}
		}
		before[tt.name], after[tt.name] = tt.before, tt.after
		if strings.HasPrefix(tt.name, "conflict/") {
			conflicts = append(conflicts, tt.name)
		}
	}
	fork(t, versions[0], versions[1], versions[2])
	objects := git(t, "count-objects")

	merge, err := mergeIntoMain(t)
	must(t, err)
	checkContent(t, merge.Before, before)
	checkContent(t, merge.After, after)
	if diff := cmp.Diff(conflicts, grouping.Map(merge.Conflicts, merge.After.Rel)); diff != "" {
		t.Errorf("conflicts (-want +got):\n%s", diff)
	}
	if now := git(t, "count-objects"); now != objects {
		t.Errorf("the repository had %s, and now has %s", objects, now)
	}
}

func TestMergeListsDirectories(t *testing.T) {
	fork(t, map[string]string{"d/kept": "a", "d/gone/file": "a"},
		map[string]string{"d/main/file": "a"},
		map[string]string{"d/branch": "a", "d/gone/file": deleted})

	merge, err := mergeIntoMain(t)
	must(t, err)
	entries, err := merge.After.ReadDir("d")
	must(t, err)
	if diff := cmp.Diff([]string{"- branch", "- kept", "d main/"}, grouping.Map(entries, fs.FormatDirEntry)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestMergeRefusesAFileOverADirectory(t *testing.T) {
	fork(t, nil, map[string]string{"web/eds": "a"}, map[string]string{"web": "a"})
	if _, err := mergeIntoMain(t); err == nil || !strings.Contains(err.Error(), "cannot merge web: ") {
		t.Errorf("got the error %v", err)
	}
}

func TestNoAncestorIfHeadContainsTheRevision(t *testing.T) {
	enterRepository(t, nil)
	commit(t)
	if ancestor, err := open(t, "HEAD~").Ancestor(t.Context()); ancestor != nil || err != nil {
		t.Errorf("got %v, %v", ancestor, err)
	}
}

func TestTagAndBranchOfOneCommitAreNotAmbiguous(t *testing.T) {
	enterRepository(t, map[string]string{"a": "base"})
	git(t, "tag", "main")
	checkContent(t, open(t, "main"), map[string]string{"a": "base"})
}
