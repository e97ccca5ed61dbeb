package gittree

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
)

// The modes of git's tree entries, apart from those of regular files.
const (
	directoryMode = "040000"
	linkMode      = "120000"
	submoduleMode = "160000"
)

// maxLinks ends a loop of symbolic links.
const maxLinks = 40

// Tree is an input.Tree with the files of a commit in the place of those in the checkout.
type Tree struct {
	runner
	id string // of a commit, or of a tree that a merge has made

	mergeBase string // of that commit and HEAD
	cwd       string
	disk      input.Tree
	blobs     *blobReader
	entries   map[string]*entry // by absolute path
	ignored   string            // as ls-files lists the files and directories
	untracked map[string]bool   // ignored files and directories, and submodules, by absolute path
	notInGit  []string          // what a copy takes from disk: submodules, and a merge's uncommitted files, as git names them
	omitted   map[string]bool   // what a sparse checkout leaves out, by absolute path
	onDisk    checkout.Scope

	scratch *scratch // set by Merge
	after   *Tree    // set in the Before of a merge
}

// entry is a file, link or directory of the commit. It implements fs.FileInfo.
type entry struct {
	name     string
	id       string // empty for a file that is read from disk
	mode     fs.FileMode
	tree     *Tree
	children []fs.DirEntry
}

func (e *entry) Name() string       { return e.name }
func (e *entry) Mode() fs.FileMode  { return e.mode }
func (e *entry) ModTime() time.Time { return time.Time{} }
func (e *entry) IsDir() bool        { return e.mode.IsDir() }
func (e *entry) Sys() any           { return nil }

func (e *entry) isOnDisk() bool { return e.id == "" && !e.IsDir() }

// Size reads the file. Listing the sizes in advance would make a partial clone download every file.
func (e *entry) Size() int64 {
	if e.IsDir() || e.isOnDisk() { // Stat asks the disk
		return 0
	}
	data, _ := e.read(input.DefaultMaxBytes) // ReadFile reports the error
	return int64(len(data))
}

// read returns the content of a file, or the target of a link.
func (e *entry) read(maxBytes int64) ([]byte, error) {
	return e.tree.blobs.read(e.id, maxBytes)
}

// list fills the entries and the untracked paths.
func (t *Tree) list(ctx context.Context) error {
	var listing errgroup.Group
	listing.Go(func() (err error) {
		t.ignored, err = t.listIgnored(ctx)
		return err
	})
	if err := cmp.Or(t.listCommit(ctx), listing.Wait()); err != nil {
		return err
	}
	t.markIgnored()
	return nil
}

func (t *Tree) listIgnored(ctx context.Context) (string, error) {
	return t.git(ctx, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
}

func (t *Tree) markIgnored() {
	for name := range strings.FieldsFuncSeq(t.ignored, isNUL) {
		t.untracked[t.inCheckout(name)] = true
	}
}

// sibling returns another commit or tree in the place of the same checkout.
func (t *Tree) sibling(ctx context.Context, id string, git runner, blobs *blobReader) (*Tree, error) {
	other := &Tree{runner: git, id: id, mergeBase: t.mergeBase, cwd: t.cwd, disk: t.disk, blobs: blobs, ignored: t.ignored}
	if err := other.listCommit(ctx); err != nil {
		return nil, err
	}
	other.markIgnored()
	return other, other.OmitSparse(ctx)
}

// addFromDisk lists a file of the checkout that git does not have, with the directories around it.
func (t *Tree) addFromDisk(path string, mode fs.FileMode) {
	dir := filepath.Dir(path)
	if t.entries[dir] == nil {
		t.addFromDisk(dir, fs.ModeDir)
	}
	e, parent := &entry{name: filepath.Base(path), mode: mode}, t.entries[dir]
	t.entries[path], parent.children = e, append(parent.children, fs.FileInfoToDirEntry(e))
}

func (t *Tree) listCommit(ctx context.Context) error {
	listing, err := t.git(ctx, "ls-tree", "-r", "-t", "-z", t.id)
	if err != nil {
		return err
	}
	t.entries, t.untracked = map[string]*entry{t.root: {name: filepath.Base(t.root), mode: fs.ModeDir}}, map[string]bool{}
	for record := range strings.FieldsFuncSeq(listing, isNUL) {
		head, name, _ := strings.Cut(record, "\t")
		words, path := strings.Fields(head), t.inCheckout(name) // MODE TYPE ID
		parent := t.entries[filepath.Dir(path)]
		if len(words) != 3 || parent == nil {
			return fmt.Errorf("git ls-tree: unexpected entry %q", record)
		}
		e := &entry{name: filepath.Base(path), id: words[2], tree: t}
		switch words[0] {
		case submoduleMode:
			t.untracked[path] = true
			t.notInGit = append(t.notInGit, name)
			continue
		case directoryMode:
			e.mode = fs.ModeDir
		case linkMode:
			e.mode = fs.ModeSymlink
		}
		t.entries[path], parent.children = e, append(parent.children, fs.FileInfoToDirEntry(e))
	}
	return nil
}

func isNUL(r rune) bool { return r == 0 }

// Root returns the top directory of the checkout, relative to the working directory.
func (t *Tree) Root() string { return t.Rel(t.root) }

// Tracks reports whether git can have a version of a name: it is in the checkout, and neither ignored nor in a submodule.
func (t *Tree) Tracks(name string) bool {
	path := t.onDisk.RealPath(t.Abs(name))
	if t.entries[path] != nil {
		return true
	}
	if _, err := os.Lstat(path); err != nil {
		path, _ = t.resolve(name)
	}
	return t.tracks(path)
}

// Unchanged returns a test for whether a name is a regular file of the revision that some changes do not include.
func (t *Tree) Unchanged(changes Changes) func(name string) bool {
	changed := map[string]bool{}
	for _, path := range changes.Files {
		changed[path] = true
	}
	return func(name string) bool {
		path := t.Abs(name)
		e := t.entries[path]
		return e != nil && e.mode.IsRegular() && !changed[path]
	}
}

func (t *Tree) tracks(path string) bool {
	if t.entries[path] != nil {
		return true
	}
	for ; !t.untracked[path] && path != filepath.Dir(path); path = filepath.Dir(path) {
		if path == t.root {
			return true
		}
	}
	return false
}

// resolve returns the absolute path of a name without links, whether or not the file exists.
func (t *Tree) resolve(name string) (string, error) {
	split := func(from, name string) (string, []string) {
		if volume := filepath.VolumeName(name); filepath.IsAbs(name) {
			from, name = volume+string(filepath.Separator), name[len(volume):]
		}
		return from, strings.Split(filepath.ToSlash(name), "/")
	}
	path, rest := split(t.cwd, name)
	for links := 0; len(rest) > 0; {
		next := filepath.Join(path, rest[0])
		rest = rest[1:]
		target, err := t.linkTarget(next)
		if err != nil {
			return next, err
		}
		if target == "" {
			path = next
			continue
		}
		links++
		if links > maxLinks {
			return next, errors.New("too many levels of symbolic links")
		}
		from, elements := split(path, target)
		path, rest = from, append(elements, rest...)
	}
	return path, nil
}

// linkTarget returns "" if the path is not a link.
func (t *Tree) linkTarget(path string) (string, error) {
	switch e := t.entries[path]; {
	case e != nil && e.mode == fs.ModeSymlink:
		target, err := e.read(input.DefaultMaxBytes)
		return string(target), err
	case t.tracks(path):
		return "", nil
	}
	target, _ := os.Readlink(path) // it fails for anything but a link
	return target, nil
}

// find returns the entry of a name. It returns only a path if the name is to be read from disk.
func (t *Tree) find(name string) (path string, e *entry, err error) {
	if name == input.Stdin {
		return name, nil, nil
	}
	path, err = t.resolve(name)
	if err != nil {
		return path, nil, err
	}
	e = t.entries[path]
	if e != nil && e.isOnDisk() {
		return path, nil, nil
	}
	if e == nil && t.tracks(path) {
		return path, nil, fs.ErrNotExist
	}
	if e == nil && strings.HasPrefix(name, "/dev/") { // the link of a pipe names no file
		return name, nil, nil
	}
	return path, e, nil
}

// Stat implements input.Tree.
func (t *Tree) Stat(name string) (fs.FileInfo, error) {
	path, e, err := t.find(name)
	switch {
	case err != nil:
		return nil, err
	case e == nil:
		return t.disk.Stat(path)
	}
	return e, nil
}

// ReadDir implements input.Tree.
func (t *Tree) ReadDir(name string) ([]fs.DirEntry, error) {
	path, e, err := t.find(name)
	switch {
	case err != nil:
		return nil, err
	case e == nil:
		return t.disk.ReadDir(path)
	case !e.IsDir():
		return nil, errors.New("not a directory")
	}
	return slices.SortedFunc(slices.Values(e.children), func(a, b fs.DirEntry) int { return cmp.Compare(a.Name(), b.Name()) }), nil
}

// ReadFile implements input.Tree.
func (t *Tree) ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	path, e, err := t.find(name)
	switch {
	case err != nil:
		return nil, err
	case e == nil:
		return t.disk.ReadFile(ctx, path, maxBytes)
	case e.IsDir():
		return nil, errors.New("is a directory")
	}
	return e.read(maxBytes)
}

// RealPath implements input.Tree.
func (t *Tree) RealPath(name string) (string, error) {
	path, e, err := t.find(name)
	if err == nil && e == nil {
		return t.disk.RealPath(path)
	}
	return path, err
}
