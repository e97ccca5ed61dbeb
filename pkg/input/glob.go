package input

import (
	"context"
	"io/fs"
	"os"
	"path"
	"slices"

	"github.com/bmatcuk/doublestar/v4"
)

// matching lists the paths that fit a valid glob with slashes, sorted.
func matching(ctx context.Context, glob string) ([]string, error) {
	base, pattern := doublestar.SplitPattern(glob)
	matches, err := doublestar.Glob(loopFree{os.DirFS(base), ctx}, pattern, doublestar.WithNoHidden())
	for i := range matches {
		matches[i] = path.Join(base, matches[i])
	}
	slices.Sort(matches)
	return matches, err
}

// loopFree is a file system in which no directory holds one that is above it, as for `find -L`: two links that loop would
// give ** 2^40 paths. It is empty once its context has ended.
type loopFree struct {
	fs.FS
	ctx context.Context
}

// Stat keeps fs.Stat from opening the file, which waits at a pipe.
func (l loopFree) Stat(name string) (fs.FileInfo, error) { return fs.Stat(l.FS, name) }

func (l loopFree) ReadDir(dir string) ([]fs.DirEntry, error) {
	if err := l.ctx.Err(); err != nil {
		return nil, err
	}
	entries, err := fs.ReadDir(l.FS, dir)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return !e.Type().IsRegular() && l.loops(path.Join(dir, e.Name())) }), err
}

// loops tells whether a path ends in a directory that it has been through.
func (l loopFree) loops(name string) bool {
	end, err := l.Stat(name)
	for err == nil && name != "." {
		name = path.Dir(name)
		if above, err := l.Stat(name); err == nil && os.SameFile(above, end) {
			return true
		}
	}
	return false
}
