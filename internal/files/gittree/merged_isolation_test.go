package gittree_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// forkWithEdits leaves a branch with a history that lacks two edits of main.
func forkWithEdits(t *testing.T) {
	t.Helper()
	fork(t, map[string]string{"app/web": "a\nb\nc\nd\n", "other/far": "old", "other/idle": "idle"},
		map[string]string{"app/web": "A\nb\nc\nd\n", "other/far": "main"}, nil)
}

func checkMergedEdits(t *testing.T, want map[string]string) {
	t.Helper()
	write(t, "app/web", "a\nb\nc\nD\n")
	write(t, "app/new", "new")
	want["app/web"], want["app/new"] = "A\nb\nc\nD\n", "new"

	merge := mergeIntoMain(t)
	checkContent(t, merge.After, want)
	changes, err := merge.Before.Changes(t.Context(), true)
	must(t, err)
	if diff := cmp.Diff([]string{merge.After.Abs("app/web")}, changes.Files); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}

// contentsBelow returns the files in a directory, and gives every entry the permissions of a mode.
func contentsBelow(t *testing.T, dir string, mode fs.FileMode) map[string]string {
	t.Helper()
	files := map[string]string{}
	must(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		data, _ := os.ReadFile(path) // a directory has no content
		files[path] = string(data)
		return os.Chmod(path, mode)
	}))
	return files
}

func TestMergeRunsNothing(t *testing.T) {
	for _, attributes := range []string{".gitattributes", ".git/info/attributes"} {
		t.Run(attributes, func(t *testing.T) {
			forkWithEdits(t)
			marks := t.TempDir()
			mark := func(name string) string { return "touch " + filepath.Join(marks, name) }
			for _, hook := range []string{"post-index-change", "reference-transaction", "pre-commit", "pre-merge-commit", "post-merge"} {
				must(t, os.MkdirAll(".git/hooks", 0o700))
				must(t, os.WriteFile(".git/hooks/"+hook, []byte("#!/bin/sh\n"+mark(hook)), 0o700))
			}
			for _, key := range []string{"filter.a=b.clean", "filter.a=b.smudge", "filter.long.process", "merge.own.driver", "core.fsmonitor", "gpg.program"} {
				git(t, "config", key, mark(key))
			}
			for _, key := range []string{"filter.a=b.required", "commit.gpgSign", "merge.renormalize"} {
				git(t, "config", key, "true")
			}
			write(t, attributes, "web filter=a=b merge=own\nnew filter=long\nidle filter=a=b\n")

			checkMergedEdits(t, map[string]string{"other/far": "main"})
			if ran, _ := filepath.Glob(filepath.Join(marks, "*")); len(ran) > 0 {
				t.Errorf("these have run: %q", ran)
			}
		})
	}
}

func TestAttributesCannotHideAConflict(t *testing.T) {
	fork(t, map[string]string{"a": "old\n"}, map[string]string{"a": "main\n"}, map[string]string{"a": "topic\n", ".gitattributes": "* merge=union"})
	git(t, "config", "merge.default", "union")
	git(t, "config", "core.attributesFile", git(t, "rev-parse", "--show-toplevel")+"/.gitattributes")
	if merge := mergeIntoMain(t); len(merge.Conflicts) != 1 {
		t.Errorf("got the conflicts %q", merge.Conflicts)
	}
}

func TestMergeInAReadOnlyRepository(t *testing.T) {
	forkWithEdits(t)
	git(t, "config", "core.splitIndex", "true")
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	before := contentsBelow(t, ".git", 0o500)

	t.Run("merge", func(t *testing.T) { checkMergedEdits(t, map[string]string{"other/far": "main"}) })
	if diff := cmp.Diff(before, contentsBelow(t, ".git", 0o700)); diff != "" { // root can write anyway
		t.Errorf("the repository has changed (-before +after):\n%s", diff)
	}
	if left, _ := filepath.Glob(filepath.Join(temp, "edsctl-*")); len(left) > 0 {
		t.Errorf("%q is left", left)
	}
}

func TestMergeInALinkedWorkTree(t *testing.T) {
	forkWithEdits(t)
	linked := filepath.Join(t.TempDir(), "linked")
	git(t, "worktree", "add", "--quiet", "--detach", linked, "topic")
	write(t, "other/idle", "only in the first work tree")
	t.Chdir(linked)
	checkMergedEdits(t, map[string]string{"other/far": "main", "other/idle": "idle"})
}

func TestMergeInASparseCheckout(t *testing.T) {
	for _, options := range []string{"--cone app", "--cone --sparse-index app", "--no-cone /app/"} {
		t.Run(options, func(t *testing.T) {
			forkWithEdits(t)
			git(t, strings.Fields("sparse-checkout set "+options)...)
			checkMergedEdits(t, map[string]string{"other/far": missing})
		})
	}
}

func TestAPartialCloneFetchesTheWantedFilesAtOnce(t *testing.T) {
	original, onMain := map[string]string{"far/big": "never needed"}, map[string]string{}
	for i := range 10 {
		name := fmt.Sprint("app/", i)
		original[name], onMain[name] = "old "+name, "new "+name
	}
	fork(t, original, onMain, nil)
	git(t, "config", "uploadpack.allowFilter", "true")
	origin, clone := git(t, "rev-parse", "--show-toplevel"), t.TempDir()
	t.Setenv("GIT_NO_LAZY_FETCH", "0")
	git(t, "clone", "--quiet", "--filter=blob:none", "--sparse", "--branch=topic", "file://"+origin, clone)
	t.Chdir(clone)
	git(t, "sparse-checkout", "set", "app")
	git(t, "branch", "main", "origin/main")
	all := func(string) bool { return true }

	git(t, "remote", "set-url", "origin", "file://"+origin+"/gone")
	merge := mergeIntoMain(t)
	if err := merge.Before.FetchMissing(t.Context(), all); err == nil || !strings.Contains(err.Error(), "gone") {
		t.Errorf("without a remote, got %v", err)
	}

	git(t, "remote", "set-url", "origin", "file://"+origin)
	must(t, merge.Before.FetchMissing(t.Context(), all))
	must(t, os.Rename(origin+"/.git", origin+"/offline"))
	checkContent(t, merge.After, onMain)
}
