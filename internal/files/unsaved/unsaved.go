// Package unsaved gives the files of a tree contents that are not on disk, such as an editor's buffer or the result of an edit.
package unsaved

import (
	"bytes"
	"context"
	"io/fs"
	"path/filepath"

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
)

// WithContents returns a tree in which files, or standard input, have other contents, also behind links to them. A file need not
// exist, but then its directory does not list it.
func WithContents(tree input.Tree, contents map[string][]byte) input.Tree {
	t := &contentsTree{Tree: tree, contents: map[string][]byte{}}
	for name, data := range contents {
		t.contents[t.identify(name)] = data
	}
	return t
}

type contentsTree struct {
	input.Tree
	contents map[string][]byte
}

func (t *contentsTree) identify(name string) string {
	if path, err := t.Tree.RealPath(name); err == nil {
		return path
	}
	return checkout.RealPath(checkout.AbsPath(name))
}

// isNew reports whether a name that the tree lacks is that of an unsaved file.
func (t *contentsTree) isNew(name string) bool {
	_, isUnsaved := t.contents[t.identify(name)]
	return isUnsaved && name != input.Stdin
}

func (t *contentsTree) Stat(name string) (fs.FileInfo, error) {
	info, err := t.Tree.Stat(name)
	if err != nil && t.isNew(name) {
		return newFileInfo{stdinInfo(filepath.Base(name)), len(t.contents[t.identify(name)])}, nil
	}
	return info, err
}

func (t *contentsTree) RealPath(name string) (string, error) {
	path, err := t.Tree.RealPath(name)
	if err != nil && t.isNew(name) {
		return t.identify(name), nil
	}
	return path, err
}

type newFileInfo struct {
	stdinInfo
	size int
}

func (i newFileInfo) Size() int64 { return int64(i.size) }

func (t *contentsTree) ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	data, isUnsaved := t.contents[t.identify(name)]
	switch {
	case !isUnsaved:
		return t.Tree.ReadFile(ctx, name, maxBytes)
	case int64(len(data)) > maxBytes:
		return nil, &input.TooLargeError{Limit: maxBytes}
	}
	return bytes.Clone(data), nil
}
