package gittree

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
)

// Names returns the absolute paths of the revision's files and directories, sorted.
func (t *Tree) Names() []string { return slices.Sorted(maps.Keys(t.entries)) }

// List returns the absolute paths of the files in the work tree at top that are tracked or not ignored. For the Tree of that
// checkout, they are those of its revision.
func List(ctx context.Context, tree input.Tree, top string) ([]string, error) {
	if revision, isRevision := tree.(*Tree); isRevision && revision.root == top {
		return revision.Names(), nil
	}
	return (&Tree{runner: runner{root: top}}).listFiles(ctx, "--cached")
}

// listFiles returns the sorted absolute paths of the files that are neither in git's index nor ignored, and of those that the
// options of ls-files add.
func (t *Tree) listFiles(ctx context.Context, options ...string) (paths []string, err error) {
	listing, err := t.git(ctx, append([]string{"ls-files", "-z", "--others", "--exclude-standard"}, options...)...)
	for name := range strings.FieldsFuncSeq(listing, isNUL) {
		paths = append(paths, t.inCheckout(name))
	}
	slices.Sort(paths)
	return paths, err
}

// CopyRevision writes the files of the tree to a new directory, and the submodules of the checkout. It returns the
// absolute paths of the files that git could not write, as in a partial clone without a network.
func (t *Tree) CopyRevision(ctx context.Context, dir string) (missing []string, err error) {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	_ = t.FetchMissing(ctx, func(string) bool { return true }) // the renderers may need none of those

	// A renderer runs anyway, so the filters apply. They may decrypt its files.
	index := runner{root: t.root, env: t.env}.with("GIT_LFS_SKIP_SMUDGE=1").withIndex(dir + ".index")
	if _, err := index.git(ctx, "read-tree", t.id); err != nil {
		return nil, err
	}
	omitted := grouping.Map(slices.Sorted(maps.Keys(t.omitted)), t.gitName)
	slices.Reverse(omitted) // git removes the last entry of its index fastest
	if _, err := index.feed(ctx, records(append(omitted, t.notInGit...)), "update-index", "--force-remove", "-z", "--stdin"); err != nil {
		return nil, err
	}
	gitDir, err := t.git(ctx, "rev-parse", "--absolute-git-dir")
	if err != nil {
		return nil, err
	}
	index.root = dir // in the checkout, its attributes would choose the filters and encodings of the revision's files
	err = index.with("GIT_DIR="+gitDir, "GIT_WORK_TREE="+dir).checkOutAll(ctx)
	if exitCode(err) == 1 { // it has written all other files
		missing = t.missingIn(dir)
	}
	if err != nil && len(missing) == 0 {
		return nil, err
	}
	return missing, t.copyPaths(ctx, dir, t.notInGit)
}

// checkOutAll writes the files with a filter last, because its program may be one of the others.
func (r runner) checkOutAll(ctx context.Context) error {
	plain, err := r.git(ctx, "ls-files", "-z", "--", ":(attr:!filter)")
	if err != nil {
		return err
	}
	all, err := r.git(ctx, "ls-files", "-z")
	if err != nil {
		return err
	}

	names := grouping.Distinct(slices.Concat(strings.FieldsFunc(plain, isNUL), strings.FieldsFunc(all, isNUL)))
	_, err = r.feed(ctx, records(names), "checkout-index", "-z", "--stdin")
	return err
}

func (t *Tree) missingIn(dir string) (paths []string) {
	isCopied := grouping.Set(t.notInGit, t.inCheckout)
	for _, path := range t.Names() {
		if _, err := os.Lstat(filepath.Join(dir, strings.TrimPrefix(path, t.root))); err != nil && !t.entries[path].IsDir() && !isCopied[path] {
			paths = append(paths, path)
		}
	}
	return paths
}

// CopyCheckout writes the files of the checkout that are not ignored to a new directory.
func (t *Tree) CopyCheckout(ctx context.Context, dir string) error {
	listing, err := t.git(ctx, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	if err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	return t.copyPaths(ctx, dir, strings.FieldsFunc(listing, isNUL))
}

// copyPaths copies files and whole directories of the checkout. It writes nothing outside dir, wherever links lead.
func (t *Tree) copyPaths(ctx context.Context, dir string, names []string) error {
	to, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = to.Close() }() // each file is closed when it is written
	visit := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist): // deleted, but still in the index
			return nil
		case err != nil:
			return err
		case entry.IsDir() && entry.Name() == ".git":
			return fs.SkipDir
		case entry.IsDir() || entry.Name() == ".git":
			return ctx.Err()
		}
		name, _ := filepath.Rel(t.root, path) // both are absolute
		return errors.Join(ctx.Err(), copyOnce(to, name, path))
	}
	for _, name := range names {
		if err := filepath.WalkDir(t.inCheckout(name), visit); err != nil {
			return err
		}
	}
	return nil
}

// copyOnce copies a file and makes its directories, unless the copy exists.
func copyOnce(to *os.Root, name, from string) error {
	if _, err := to.Lstat(name); err == nil { // git lists a file with a conflict several times
		return nil
	}
	info, err := os.Lstat(from)
	if err != nil {
		return err
	}
	if err := to.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	return CopyFile(to, name, from, info)
}

// CopyFile copies a regular file with its permissions, or a link as a link, and skips anything else. info describes from.
func CopyFile(to *os.Root, name, from string, info fs.FileInfo) error {
	if info.Mode()&fs.ModeSymlink != 0 {
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return to.Symlink(target, name)
	}
	if !info.Mode().IsRegular() {
		return nil
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }() // it is only read
	file, err := to.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(file, source)
	return errors.Join(err, file.Close())
}
