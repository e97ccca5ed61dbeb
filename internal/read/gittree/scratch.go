package gittree

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// scratch is a temporary directory that takes the objects and the index which git would write to the repository.
type scratch struct {
	dir     string
	objects runner // it writes objects there, and still finds those of the repository
	index   runner // it has its index there too
	blobs   *blobReader
}

func (t *Tree) openScratch(ctx context.Context) error {
	objects, err := t.git(ctx, "rev-parse", "--path-format=absolute", "--git-path", "objects")
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "edsctl-merge-")
	if err != nil {
		return err
	}

	s := &scratch{dir: t.Abs(dir)} // git runs in other directories
	t.scratch = s
	s.objects = t.with("GIT_OBJECT_DIRECTORY=" + filepath.Join(s.dir, "objects"))
	s.index = s.objects.withIndex(filepath.Join(s.dir, "index"))
	for _, name := range []string{"objects/info", "objects/pack", "empty"} {
		if err := os.MkdirAll(filepath.Join(s.dir, name), 0o700); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(s.dir, "objects/info/alternates"), []byte(objects+"\n"), 0o600)
}

func (s *scratch) close() (err error) {
	if s == nil {
		return nil
	}
	if s.blobs != nil {
		err = s.blobs.close()
	}
	return errors.Join(err, os.RemoveAll(s.dir))
}

// indexEdit is a list of records with the options under which update-index takes them.
type indexEdit struct {
	records []string
	options string
}

// writeTree returns the tree that results from editing another.
func (s *scratch) writeTree(ctx context.Context, from string, edits ...indexEdit) (string, error) {
	if _, err := s.index.git(ctx, "read-tree", from); err != nil {
		return "", err
	}
	for _, e := range edits {
		if _, err := s.index.feed(ctx, records(e.records), strings.Fields("update-index -z "+e.options)...); err != nil {
			return "", err
		}
	}
	return s.index.git(ctx, "write-tree", "--missing-ok") // or a partial clone would fetch every file
}

// commitCheckout commits the changed tracked files and some untracked ones, as the next commit of the branch would.
func (t *Tree) commitCheckout(ctx context.Context, untracked []string) (string, error) {
	changed := func(kinds string) ([]string, error) {
		listing, err := t.git(ctx, "diff-index", "-z", "--name-only", "--no-renames", "--ignore-submodules=dirty", "--diff-filter="+kinds, "HEAD", "--")
		return strings.FieldsFunc(listing, isNUL), err
	}
	deleted, err := changed("D")
	if err != nil {
		return "", err
	}
	written, err := changed("d")
	if err != nil {
		return "", err
	}

	slices.Reverse(deleted) // git removes the last entry of its index fastest
	tree, err := t.scratch.writeTree(ctx, "HEAD",
		indexEdit{deleted, "--force-remove --stdin"}, indexEdit{slices.Concat(written, untracked), "--add --remove --replace --stdin"})
	if err != nil {
		return "", err
	}

	args := []string{"commit-tree", tree, "--no-gpg-sign", "-m", "working tree", "-p", "HEAD"}
	file, err := t.git(ctx, "rev-parse", "--path-format=absolute", "--git-path", "MERGE_HEAD")
	if err != nil {
		return "", err
	}
	parents, _ := os.ReadFile(file) // it exists only during a merge
	for parent := range strings.FieldsSeq(string(parents)) {
		args = append(args, "-p", parent)
	}

	var identity []string
	for _, role := range []string{"AUTHOR", "COMMITTER"} {
		identity = append(identity, fmt.Sprintf("GIT_%s_NAME=edsctl", role), fmt.Sprintf("GIT_%s_EMAIL=edsctl@localhost", role))
	}
	return t.scratch.objects.with(identity...).git(ctx, args...)
}
