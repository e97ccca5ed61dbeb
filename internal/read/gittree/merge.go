package gittree

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/read/input"
)

// Ancestor returns the tree of the merge base of the revision and HEAD, or nil if HEAD contains the revision. It is closed with t.
func (t *Tree) Ancestor(ctx context.Context) (*Tree, error) {
	if t.mergeBase == t.Commit {
		return nil, nil
	}

	ancestor := t.sibling(t.mergeBase)
	if err := ancestor.list(ctx); err != nil {
		return nil, err
	}
	return ancestor, ancestor.OmitSparse(ctx)
}

// sibling returns a tree of the same checkout that has no entries yet.
func (t *Tree) sibling(commit string) *Tree {
	return &Tree{Commit: commit, mergeBase: t.mergeBase, root: t.root, cwd: t.cwd, disk: t.disk, blobs: t.blobs}
}

// ChangedSince returns the absolute paths of the files that differ from those of an earlier commit, sorted.
func (t *Tree) ChangedSince(ancestor *Tree) []string {
	was, now := ancestor.files(), t.files()
	either := maps.Clone(was)
	maps.Copy(either, now)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(either)), func(path string) bool { return sameObject(was[path], now[path]) })
}

// Merge is a revision before and after the checkout is merged into it.
type Merge struct {
	Before, After *Tree
	// Conflicts are the absolute paths of the files that cannot be merged. Before has the merge base's version of them, and After
	// the checkout's, so that the two differ only by what the checkout has changed.
	Conflicts []string
}

// Merge applies the changes of the checkout to the revision, file by file and without following renames. It does not use
// git merge-tree, which writes objects and misses uncommitted edits.
func (t *Tree) Merge(ctx context.Context, ancestor *Tree, changes Changes) (m Merge, err error) {
	original, before, after := ancestor.files(), t.files(), t.files()
	for _, path := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(changes.Files, changes.Untracked)))) {
		ours := t.onDiskEntry(ctx, path)
		after[path], err = t.mergeEntry(ctx, original[path], ours, before[path])
		if errors.Is(err, errConflict) {
			before[path], after[path] = original[path], ours
			m.Conflicts = append(m.Conflicts, path)
		} else if err != nil {
			return Merge{}, fmt.Errorf("cannot merge %s: %w", t.Rel(path), err)
		}
	}

	m.Before, err = t.withFiles(before)
	if err != nil {
		return Merge{}, err
	}
	m.After, err = t.withFiles(after)
	return m, err
}

var errConflict = errors.New("conflict")

// mergeEntry merges two versions of a file or link that come from an original one. Nil stands for a missing file.
func (t *Tree) mergeEntry(ctx context.Context, original, ours, theirs *entry) (*entry, error) {
	switch {
	case sameObject(original, theirs):
		return ours, nil
	case sameContent(ours, original) || sameContent(ours, theirs):
		return theirs, nil
	}

	var texts [][]byte
	for _, e := range []*entry{ours, original, theirs} {
		if e == nil || !e.mode.IsRegular() {
			return nil, errConflict
		}
		text, err := e.read(input.DefaultMaxBytes)
		if err != nil { // it is too large, or missing from a partial clone
			return nil, errConflict
		}
		texts = append(texts, text)
	}

	merged, err := t.mergeTexts(ctx, texts)
	read := func(maxBytes int64) ([]byte, error) {
		if int64(len(merged)) > maxBytes {
			return nil, &input.TooLargeError{Limit: maxBytes}
		}
		return bytes.Clone(merged), nil
	}
	return &entry{name: ours.name, uncommitted: read}, err
}

// mergeTexts merges our text, the original one and theirs. Git reads them only from files.
func (t *Tree) mergeTexts(ctx context.Context, texts [][]byte) ([]byte, error) {
	dir, err := os.MkdirTemp("", "edsctl-merge-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // the result does not depend on it

	args := []string{"merge-file", "--stdout", "--quiet"}
	for i, text := range texts {
		name := filepath.Join(dir, fmt.Sprint(i))
		if err := os.WriteFile(name, text, 0o600); err != nil {
			return nil, err
		}
		args = append(args, name)
	}

	merged, err := t.command(ctx, args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() { // also for binary files
		return nil, errConflict
	}
	return merged, err
}

// sameObject reports whether two commits have the same version of a file, or both lack it.
func sameObject(a, b *entry) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.id == b.id && a.mode == b.mode
}

// sameContent reports whether two versions of a file are known to be equal, or both are missing.
func sameContent(a, b *entry) bool {
	if a == nil || b == nil {
		return a == b
	}
	first, firstErr := a.read(input.DefaultMaxBytes)
	second, err := b.read(input.DefaultMaxBytes)
	return firstErr == nil && err == nil && a.mode == b.mode && bytes.Equal(first, second)
}

// onDiskEntry returns a file or link of the checkout, or nil if the path is neither.
func (t *Tree) onDiskEntry(ctx context.Context, path string) *entry {
	e := &entry{name: filepath.Base(path)}
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrPermission) || err == nil && info.Mode().IsRegular():
		e.uncommitted = func(maxBytes int64) ([]byte, error) { return t.disk.ReadFile(ctx, path, maxBytes) }
	case err == nil && info.Mode()&fs.ModeSymlink != 0:
		e.mode = fs.ModeSymlink
		e.uncommitted = func(int64) ([]byte, error) {
			target, err := os.Readlink(path)
			return []byte(target), err
		}
	default:
		return nil
	}
	return e
}

// files returns the files and links by their absolute paths.
func (t *Tree) files() map[string]*entry {
	files := maps.Clone(t.entries)
	maps.DeleteFunc(files, func(_ string, e *entry) bool { return e.IsDir() })
	return files
}

// withFiles returns a tree like t that has only some files, and the directories around them. It skips nil entries.
func (t *Tree) withFiles(files map[string]*entry) (*Tree, error) {
	other := t.sibling(t.Commit)
	other.untracked, other.submodules, other.omitted = t.untracked, t.submodules, t.omitted
	other.entries = map[string]*entry{t.root: {name: filepath.Base(t.root), mode: fs.ModeDir}}

	for _, path := range slices.Sorted(maps.Keys(files)) { // a file comes before any that would lie below it
		if files[path] == nil {
			continue
		}
		if err := other.add(path, files[path]); err != nil {
			return nil, err
		}
	}
	return other, nil
}

// add adds an entry, and the directories around it that are missing.
func (t *Tree) add(path string, e *entry) error {
	dir := filepath.Dir(path)
	if t.entries[dir] == nil {
		if err := t.add(dir, &entry{name: filepath.Base(dir), mode: fs.ModeDir}); err != nil {
			return err
		}
	}

	parent := t.entries[dir]
	if !parent.IsDir() {
		return hint.With(fmt.Errorf("cannot merge %s: one side has a file there, and the other a directory", t.Rel(dir)), "merge or rebase first")
	}
	t.entries[path] = e
	parent.children = append(parent.children, fs.FileInfoToDirEntry(e))
	return nil
}
