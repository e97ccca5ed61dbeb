package unsaved

import (
	"context"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
)

// WithStdin returns a tree in which the file with a name, which need not exist, has the content of standard input. That
// way an editor's unsaved text gets the settings and the neighbours of its file.
func WithStdin(tree input.Tree, name string) input.Tree {
	return stdinTree{tree, checkout.AbsPath(name)}
}

// IsStdin reports whether a tree from WithStdin reads a file from standard input.
func IsStdin(tree input.Tree, name string) bool {
	t, hasStdin := tree.(stdinTree)
	return hasStdin && checkout.AbsPath(name) == t.path
}

type stdinTree struct {
	input.Tree
	path string
}

func (t stdinTree) Stat(name string) (fs.FileInfo, error) {
	if checkout.AbsPath(name) == t.path {
		return stdinInfo(filepath.Base(name)), nil
	}
	return t.Tree.Stat(name)
}

func (t stdinTree) ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	if checkout.AbsPath(name) == t.path {
		name = input.Stdin
	}
	return t.Tree.ReadFile(ctx, name, maxBytes)
}

func (t stdinTree) RealPath(name string) (string, error) {
	if checkout.AbsPath(name) != t.path {
		target, err := t.Tree.RealPath(name)
		if err != nil && checkout.RealPath(new(checkout.Scope).Abs(name)) == checkout.RealPath(t.path) { // a link to it, which is not on disk yet
			return t.RealPath(t.path)
		}
		return target, err
	}
	// A link under this name is not followed, since the text does not come from its target.
	rest := filepath.Base(t.path)
	for dir := filepath.Dir(t.path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if existing, err := t.Tree.RealPath(dir); err == nil {
			return filepath.Join(existing, rest), nil
		}
		rest = filepath.Join(filepath.Base(dir), rest)
	}
	return t.path, nil
}

// stdinInfo describes a regular file by its name. The size is not known before it is read.
type stdinInfo string

func (i stdinInfo) Name() string     { return string(i) }
func (stdinInfo) Size() int64        { return 0 }
func (stdinInfo) Mode() fs.FileMode  { return 0o444 }
func (stdinInfo) ModTime() time.Time { return time.Time{} }
func (stdinInfo) IsDir() bool        { return false }
func (stdinInfo) Sys() any           { return nil }
