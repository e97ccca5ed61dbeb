package gittree

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/files/checkout"
)

// OmitSparse removes from the revision what a sparse checkout leaves out of the working tree. Such files would look deleted, and a
// partial clone would download them one by one. Call it before Changes.
func (t *Tree) OmitSparse(ctx context.Context) error {
	if !t.isEnabled(ctx, "core.sparseCheckout") {
		return nil
	}
	skipped, err := t.skippedFiles(ctx)
	if err != nil {
		return err
	}

	t.omitted = map[string]bool{}
	for _, path := range slices.Concat(skipped, t.outsideCone(ctx)) {
		if _, err := os.Lstat(path); err != nil {
			t.omitted[path] = true
		}
	}
	t.prune(t.root)
	return nil
}

// Omits reports whether a file or a whole directory is outside the sparse checkout.
func (t *Tree) Omits(name string) bool { return t.omitted[t.Abs(name)] }

func (t *Tree) isEnabled(ctx context.Context, setting string) bool {
	value, _ := t.git(ctx, "config", "--bool", setting) // it fails if the setting is absent
	return value == "true"
}

// skippedFiles returns the absolute paths of the files in git's index that it does not check out.
func (t *Tree) skippedFiles(ctx context.Context) (paths []string, err error) {
	listing, err := t.git(ctx, "ls-files", "-z", "-t")
	for record := range strings.FieldsFuncSeq(listing, isNUL) {
		if name, isSkipped := strings.CutPrefix(record, "S "); isSkipped {
			paths = append(paths, t.inCheckout(name))
		}
	}
	return paths, err
}

// outsideCone returns the files of the revision that a checkout in cone mode would leave out. Unlike the index, that covers those
// which have since been deleted.
func (t *Tree) outsideCone(ctx context.Context) (paths []string) {
	listing, err := t.git(ctx, "sparse-checkout", "list")
	if err != nil || !t.isEnabled(ctx, "core.sparseCheckoutCone") {
		return nil
	}

	var dirs []string
	for line := range strings.Lines(listing) {
		name := strings.TrimSuffix(line, "\n")
		if strings.HasPrefix(name, "/") { // the patterns are not those of a cone after all
			return nil
		}
		if unquoted, err := strconv.Unquote(name); err == nil {
			name = unquoted
		}
		dirs = append(dirs, t.inCheckout(name))
	}

	for path, e := range t.entries {
		parent := filepath.Dir(path)
		includes := func(dir string) bool { return checkout.Contains(dir, parent) || checkout.Contains(parent, dir) }
		isInCone := parent == t.root || slices.ContainsFunc(dirs, includes)
		if !e.IsDir() && !isInCone {
			paths = append(paths, path)
		}
	}
	return paths
}

// prune removes the omitted entries below a directory, and omits the directories of which nothing is left here or on disk.
func (t *Tree) prune(dir string) {
	var kept []fs.DirEntry
	for _, child := range t.entries[dir].children {
		path := filepath.Join(dir, child.Name())
		if child.IsDir() {
			t.prune(path)
		}
		if t.omitted[path] {
			delete(t.entries, path)
		} else {
			kept = append(kept, child)
		}
	}

	t.entries[dir].children = kept
	if _, err := os.Lstat(dir); err != nil && len(kept) == 0 {
		t.omitted[dir] = true
	}
}

// setOmittedAside moves the changes outside a sparse checkout from Files to Omitted.
func (t *Tree) setOmittedAside(c *Changes) {
	for _, path := range c.Files {
		if t.omitted[path] {
			c.Omitted = append(c.Omitted, path)
		}
	}
	c.Files = slices.DeleteFunc(c.Files, t.Omits)
	maps.DeleteFunc(c.RenamedFrom, func(to, from string) bool { return t.omitted[to] || t.omitted[from] })
}

// IsSparse reports whether the work tree with some top, which may be "", is a sparse checkout.
func IsSparse(ctx context.Context, top string) bool {
	return top != "" && (&Tree{runner: runner{root: top}}).isEnabled(ctx, "core.sparseCheckout")
}
