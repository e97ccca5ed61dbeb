package input

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"

	"github.com/bmatcuk/doublestar/v4"
)

// matching lists the paths that fit a valid glob with slashes, sorted.
func matching(ctx context.Context, o Options, glob string) ([]string, error) {
	base, pattern := doublestar.SplitPattern(glob)
	matches, err := doublestar.Glob(loopFree{ctx, o.Tree, base, o.SkipsLink}, pattern, doublestar.WithNoHidden())
	for i := range matches {
		matches[i] = path.Join(base, matches[i])
	}
	slices.Sort(matches)
	return matches, err
}

// loopFree is a file system in which no directory holds one that is above it, as for `find -L`: two links that loop would
// give ** 2^40 paths. It is empty once its context has ended.
type loopFree struct {
	ctx       context.Context
	tree      Tree
	base      string
	skipsLink func(start, link string) bool
}

// Open is never called, because matching needs only Stat and ReadDir.
func (loopFree) Open(string) (fs.File, error) { return nil, errors.ErrUnsupported }

func (l loopFree) Stat(name string) (fs.FileInfo, error) { return l.tree.Stat(path.Join(l.base, name)) }

func (l loopFree) ReadDir(dir string) ([]fs.DirEntry, error) {
	if err := l.ctx.Err(); err != nil {
		return nil, err
	}
	entries, err := l.tree.ReadDir(path.Join(l.base, dir))
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		name := path.Join(dir, e.Name())
		isSkipped := e.Type()&fs.ModeSymlink != 0 && l.skipsLink(l.base, path.Join(l.base, name))
		return isSkipped || !e.Type().IsRegular() && l.loops(name)
	}), err
}

// loops reports whether a path ends in a directory that it has been through.
func (l loopFree) loops(name string) bool {
	end, err := l.tree.RealPath(path.Join(l.base, name))
	for err == nil && name != "." {
		name = path.Dir(name)
		if above, err := l.tree.RealPath(path.Join(l.base, name)); err == nil && above == end {
			return true
		}
	}
	return false
}
