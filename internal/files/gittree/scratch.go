package gittree

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// scratch is a temporary directory that takes the objects and the index which git would write to the repository.
type scratch struct {
	dir     string
	gitDir  string // of the checkout
	objects runner // it writes objects there, and still finds those of the repository
	index   runner // it has its index there too
	blobs   *blobReader
}

func (t *Tree) openScratch(ctx context.Context) error {
	paths, err := t.git(ctx, "rev-parse", "--path-format=absolute", "--git-dir", "--git-path", "objects")
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "edsctl-merge-")
	if err != nil {
		return err
	}

	gitDir, objects, _ := strings.Cut(paths, "\n")
	s := &scratch{dir: t.Abs(dir), gitDir: gitDir}
	t.scratch = s
	context.AfterFunc(ctx, func() { _ = os.RemoveAll(s.dir) }) // an interrupted process may end before it closes the tree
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

// commitCheckout commits the changed tracked files and some untracked ones, as the next commit of the branch would. It returns
// the names of those that it has read from disk.
func (t *Tree) commitCheckout(ctx context.Context, untracked []string) (commit string, written []string, err error) {
	listing, err := t.git(ctx, "diff-index", "-z", "--name-status", "--no-renames", "--ignore-submodules=dirty", "HEAD", "--")
	if err != nil {
		return "", nil, err
	}
	var deleted []string
	for change := range slices.Chunk(strings.FieldsFunc(listing, isNUL), 2) {
		if status, name := change[0], change[1]; status == "D" { // a link may have taken the place of its directory
			deleted = append(deleted, name)
		} else {
			written = append(written, name)
		}
	}

	written = append(written, untracked...)
	slices.Reverse(deleted) // git removes the last entry of its index fastest
	tree, err := t.scratch.writeTree(ctx, "HEAD",
		indexEdit{deleted, "--force-remove --stdin"}, indexEdit{written, "--add --remove --replace --stdin"})
	if err != nil {
		return "", nil, err
	}

	args := []string{"commit-tree", tree, "--no-gpg-sign", "-m", "working tree", "-p", "HEAD"}
	parents, _ := os.ReadFile(filepath.Join(t.scratch.gitDir, "MERGE_HEAD")) // it exists only during a merge
	for parent := range strings.FieldsSeq(string(parents)) {
		args = append(args, "-p", parent)
	}
	identity := []string{"GIT_AUTHOR_NAME=edsctl", "GIT_AUTHOR_EMAIL=", "GIT_COMMITTER_NAME=edsctl", "GIT_COMMITTER_EMAIL="}
	commit, err = t.scratch.objects.with(identity...).git(ctx, args...)
	return commit, written, err
}
