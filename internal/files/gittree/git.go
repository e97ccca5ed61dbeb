// Package gittree reads the files of a git revision as if they were checked out. It never changes the repository.
package gittree

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/files/input"
)

// Open returns the tree of a revision, in the checkout that contains the working directory. Names that git does not track,
// outside the checkout or ignored, are read from disk. The caller must close the tree.
func Open(ctx context.Context, revision string, disk input.Tree) (*Tree, error) {
	t := &Tree{disk: disk}
	var err error
	t.cwd, err = disk.RealPath(".")
	if err != nil {
		return nil, err
	}

	t.root = t.cwd
	if tops := workTreesAround(t.cwd); len(tops) > 0 { // on its way there, git could meet committed files that look like a repository
		t.root = tops[0]
	}
	top, err := t.git(ctx, "rev-parse", "--show-toplevel")
	if errors.Is(err, exec.ErrNotFound) {
		return nil, hint.With(errors.New("git is not installed or not in PATH"), "install git, or give two paths to compare")
	}
	if err != nil {
		return nil, fmt.Errorf("the working directory is not in a usable git checkout: %w", err)
	}
	t.root, err = disk.RealPath(filepath.FromSlash(top))
	if err != nil {
		return nil, err
	}

	t.disarm(ctx)
	t.id, err = t.commitOf(ctx, revision)
	if err != nil {
		return nil, err
	}
	t.mergeBase, err = t.findMergeBase(ctx, revision)
	if err != nil {
		return nil, err
	}
	if err := t.list(ctx); err != nil {
		return nil, err
	}

	t.blobs, err = startBlobReader(t.command(ctx, "cat-file", "--batch"))
	if err != nil {
		return nil, err
	}
	t.cwd = t.spell(t.cwd)
	if err := t.checkWorkingDirectory(ctx, revision); err != nil {
		_ = t.Close() // it has only read
		return nil, err
	}
	return t, nil
}

// Close ends the git processes that read the files, and removes the objects of a merge.
func (t *Tree) Close() error { return errors.Join(t.blobs.close(), t.scratch.close()) }

// Changes is how the new side differs from a tree. All names are absolute.
type Changes struct {
	Files       []string          // the tracked ones; may include files that were only touched
	Untracked   []string          // the files that are neither in git's index nor ignored
	RenamedFrom map[string]string // the old name of each renamed file, by its new name
	Submodules  []string          // those that now point to another commit
	Omitted     []string          // the files outside a sparse checkout, which are not among Files
}

// Changes compares the tree with the checkout or, if it is the Before of a merge, with the After. Finding renames reads every deleted
// file, so it is optional.
func (t *Tree) Changes(ctx context.Context, findRenames bool) (Changes, error) {
	renames := "--no-renames"
	if findRenames {
		renames = "--find-renames"
	}
	c := Changes{RenamedFrom: map[string]string{}}
	var listing errgroup.Group // both commands visit the whole checkout
	listing.Go(func() (err error) {
		c.Untracked, err = t.listFiles(ctx)
		return err
	})
	args := []string{"diff-index", "-z", renames, "--ignore-submodules=dirty", t.id, "--"}
	if t.after != nil {
		args = []string{"diff-tree", "-z", renames, "--ignore-submodules=dirty", "-r", t.id, t.after.id, "--"}
	}
	out, err := t.git(ctx, args...)
	if err := cmp.Or(err, listing.Wait()); err != nil {
		return Changes{}, err
	}
	// A record is ":OLDMODE NEWMODE OLDID NEWID STATUS" and a name, or two names for a rename.
	for fields := strings.Split(out, "\x00"); len(fields) > 2; fields = fields[2:] {
		c.Files = append(c.Files, t.inCheckout(fields[1]))
		switch words := strings.Fields(fields[0]); {
		case strings.HasPrefix(words[len(words)-1], "R"):
			c.RenamedFrom[t.inCheckout(fields[2])] = t.inCheckout(fields[1])
			c.Files = append(c.Files, t.inCheckout(fields[2]))
			fields = fields[1:]
		case words[0] == ":"+submoduleMode:
			c.Submodules = append(c.Submodules, t.inCheckout(fields[1]))
		}
	}
	c.Files = slices.DeleteFunc(c.Files, func(path string) bool {
		_, isUntracked := slices.BinarySearch(c.Untracked, path)
		return isUntracked && t.entries[path] == nil
	})
	t.setOmittedAside(&c)
	return c, nil
}

func (t *Tree) inCheckout(name string) string { return filepath.Join(t.root, filepath.FromSlash(name)) }

// gitName is the inverse of inCheckout.
func (t *Tree) gitName(path string) string {
	name, _ := filepath.Rel(t.root, path) // both are absolute
	return filepath.ToSlash(name)
}

// Abs returns the absolute path of a name, in the form that Changes uses.
func (t *Tree) Abs(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(t.cwd, name)
}

// Rel is the inverse of Abs.
func (t *Tree) Rel(path string) string {
	rel, _ := filepath.Rel(t.cwd, path) // both are absolute
	return filepath.ToSlash(rel)
}
