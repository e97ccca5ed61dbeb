package gittree_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/gittree"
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

func mergeIntoMain(t *testing.T) gittree.Merge {
	t.Helper()
	merge, err := open(t, "main").Merge(t.Context(), func(path string) bool { return !strings.HasSuffix(path, ".log") })
	if errors.Is(err, gittree.ErrOldGit) {
		t.Skip(err)
	}
	must(t, err)
	return merge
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
		own := func(text string) string { // or git would take one file for another that was renamed
			if text == deleted || text == missing {
				return text
			}
			return text + tt.name
		}
		for i, text := range []string{tt.original, tt.onMain, tt.onBranch} {
			if text != "" {
				versions[i][tt.name] = own(text)
			}
		}
		before[tt.name], after[tt.name] = own(tt.before), own(tt.after)
		if strings.HasPrefix(tt.name, "conflict/") {
			conflicts = append(conflicts, tt.name)
		}
	}
	fork(t, versions[0], versions[1], versions[2])

	merge := mergeIntoMain(t)
	checkContent(t, merge.Before, before)
	checkContent(t, merge.After, after)
	if diff := cmp.Diff(conflicts, grouping.Map(merge.Conflicts, merge.After.Rel)); diff != "" {
		t.Errorf("conflicts (-want +got):\n%s", diff)
	}
}

func TestMergeListsDirectories(t *testing.T) {
	fork(t, map[string]string{"d/kept": "a", "d/gone/file": "a"},
		map[string]string{"d/main/file": "a"},
		map[string]string{"d/branch": "b", "d/gone/file": deleted, "d/logs/new.log": "c"})

	merge := mergeIntoMain(t)
	checkContent(t, merge.After, map[string]string{"d/logs/new.log": "c"})
	entries, err := merge.After.ReadDir("d")
	must(t, err)
	if diff := cmp.Diff([]string{"- branch", "- kept", "d logs/", "d main/"}, grouping.Map(entries, fs.FormatDirEntry)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestConflictsOfMovedFiles(t *testing.T) {
	const original, main, branch = "1\n2\n3\n4\n5\n6\nold\n", "1\n2\n3\n4\n5\n6\nmain\n", "1\n2\n3\n4\n5\n6\ntopic\n"
	type files = map[string]string
	for name, c := range map[string]struct{ onMain, onBranch, before, after files }{
		"moved on main":       {files{"a": deleted, "b": main}, files{"a": branch}, files{"a": original, "b": missing}, files{"a": branch, "b": missing}},
		"moved on the branch": {files{"a": main}, files{"a": deleted, "b": branch}, files{"a": original, "b": missing}, files{"a": missing, "b": branch}},
		"moved and deleted":   {files{"a": deleted, "b": original}, files{"a": deleted}, files{"a": original, "b": missing}, files{"a": missing, "b": missing}},
		"moved on both":       {files{"a": deleted, "b": main}, files{"a": deleted, "c": branch}, files{"a": original, "b": missing}, files{"b": missing, "c": branch}},
	} {
		t.Run(name, func(t *testing.T) {
			fork(t, files{"a": original}, c.onMain, c.onBranch)
			merge := mergeIntoMain(t)
			checkContent(t, merge.Before, c.before)
			checkContent(t, merge.After, c.after)
			if !slices.Contains(merge.Conflicts, merge.After.Abs("a")) {
				t.Errorf("got the conflicts %q", merge.Conflicts)
			}
		})
	}
}

func TestAFileInThePlaceOfADirectory(t *testing.T) {
	fork(t, map[string]string{"docs/a": "a"}, map[string]string{"web/eds": "b"}, map[string]string{"web": "c", "manual/b": "d"})
	must(t, os.RemoveAll("docs"))
	must(t, os.Symlink("manual", "docs"))

	merge := mergeIntoMain(t)
	checkContent(t, merge.After, map[string]string{"web": "c", "docs/b": "d"})
	if !slices.Equal(merge.Conflicts, []string{merge.After.Abs("web")}) {
		t.Errorf("got the conflicts %q, want one for web", merge.Conflicts)
	}
}

func TestConflictWithALink(t *testing.T) {
	fork(t, map[string]string{"a": "old", "b": "target"}, nil, nil)
	git(t, "switch", "--quiet", "main")
	must(t, os.Remove("a"))
	must(t, os.Symlink("b", "a"))
	commit(t)
	git(t, "switch", "--quiet", "topic")
	write(t, "a", "topic")

	merge := mergeIntoMain(t)
	checkContent(t, merge.Before, map[string]string{"a": "old"})
	checkContent(t, merge.After, map[string]string{"a": "topic"})
	if !slices.Equal(merge.Conflicts, []string{merge.After.Abs("a")}) {
		t.Errorf("got the conflicts %q", merge.Conflicts)
	}
}

func TestMergeBasesThatConflict(t *testing.T) {
	fork(t, map[string]string{"a": "old"}, map[string]string{"a": "main"}, map[string]string{"a": "topic"})
	early := commit(t)
	git(t, "merge", "--quiet", "--no-edit", "--strategy=ours", "main")
	git(t, "switch", "--quiet", "main")
	git(t, "merge", "--quiet", "--no-edit", "--strategy=ours", early)
	git(t, "switch", "--quiet", "topic")

	merge := mergeIntoMain(t)
	checkContent(t, merge.Before, map[string]string{"a": git(t, "show", git(t, "merge-base", "main", "HEAD")+":a")})
	checkContent(t, merge.After, map[string]string{"a": "topic"})
}

func TestConflictsOfAMovedDirectory(t *testing.T) {
	original, added := map[string]string{"d/a": "a", "d/b": "b"}, map[string]string{"d/c": "c"}
	fork(t, original, map[string]string{"d/a": deleted, "d/b": deleted, "x/a": "a", "x/b": "b"}, added)
	merge := mergeIntoMain(t)
	checkContent(t, merge.After, added)
	if !slices.Equal(merge.Conflicts, []string{merge.After.Abs("d/c")}) {
		t.Errorf("got the conflicts %q", merge.Conflicts)
	}

	fork(t, original, map[string]string{"d/a": deleted, "d/b": deleted, "x/a": "a", "y/b": "b"}, added)
	if !mergeIntoMain(t).HasOtherConflict {
		t.Error("a directory that was split is no conflict")
	}
}

func TestACopyOfTheMergeDoesNotSmudgeUncommittedFiles(t *testing.T) {
	fork(t, map[string]string{"edited.enc": "old"}, map[string]string{"other": "main"}, map[string]string{"edited.enc": "edited"})
	write(t, ".gitattributes", "*.enc filter=up")
	git(t, "config", "filter.up.smudge", "tr a-z A-Z")

	dir := filepath.Join(t.TempDir(), "copy")
	_, err := mergeIntoMain(t).After.CopyRevision(t.Context(), dir)
	must(t, err)
	if text, _ := os.ReadFile(filepath.Join(dir, "edited.enc")); string(text) != "edited" {
		t.Errorf("got %q", text)
	}
}

func TestAResolvedConflictCountsBeforeItIsCommitted(t *testing.T) {
	fork(t, map[string]string{"a": "old"}, map[string]string{"a": "main"}, map[string]string{"a": "topic"})
	commit(t)
	git(t, "merge", "--no-commit", "--strategy=ours", "main")
	write(t, "a", "resolved")

	merge := mergeIntoMain(t)
	checkContent(t, merge.Before, map[string]string{"a": "main"})
	checkContent(t, merge.After, map[string]string{"a": "resolved"})
}

func TestNotAheadIfHeadContainsTheRevision(t *testing.T) {
	enterRepository(t, nil)
	commit(t)
	if open(t, "HEAD~").IsAhead() {
		t.Error("the parent of HEAD is ahead of it")
	}
}

func TestTagAndBranchOfOneCommitAreNotAmbiguous(t *testing.T) {
	enterRepository(t, map[string]string{"a": "base"})
	git(t, "tag", "main")
	checkContent(t, open(t, "main"), map[string]string{"a": "base"})
}
