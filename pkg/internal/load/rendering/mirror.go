package rendering

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// How much a mirror copies of the files that no command is known to use.
const (
	maxMirroredFiles = 20_000
	maxMirroredBytes = 128 << 20
)

// RunInCopy runs the commands in a temporary copy of the checkout at root, because helm writes the dependencies that it
// downloads into the chart. The copy has the ignored files too, and links to everything outside the checkout.
func (s Site) RunInCopy(ctx context.Context, commands []Command, root string) (Outputs, error) {
	temp, err := os.MkdirTemp("", "edsctl-render-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(temp) }() // the result does not depend on it
	m := &mirror{root: root, top: filepath.VolumeName(root) + string(filepath.Separator), onTheWay: map[string]bool{}}
	if m.copy, err = filepath.EvalSymlinks(temp); err != nil {
		return nil, err
	}
	m.need(s.Catalog.dir)
	for _, c := range commands {
		for path := range s.Catalog.usedBy(c, nil).files {
			m.need(path)
			if isBundleFile(path) {
				m.whole = append(m.whole, filepath.Dir(path))
			}
		}
	}
	if err := m.build(ctx); err != nil {
		return nil, fmt.Errorf("cannot copy the files: %w", err)
	}
	s.Dir = m.place(s.Catalog.dir)
	s.Copy = m.place(root)
	s.Roots = []string{root}
	return s.Run(ctx, commands), nil
}

func isBundleFile(path string) bool {
	return filepath.Base(path) == chartFile || isKustomization(filepath.Base(path))
}

// mirror is a directory that shows the whole file system, as copies in some places and links in the others.
type mirror struct {
	top, root string // of the file system and of the checkout
	copy      string // the directory that stands for top
	onTheWay  map[string]bool
	whole     []string // the directories of the charts and kustomizations that are used
	files     int
	bytes     int64
}

// need has a path and the directories around it copied.
func (m *mirror) need(path string) {
	for ; !m.onTheWay[path]; path = filepath.Dir(path) {
		m.onTheWay[path] = true
	}
}

func (m *mirror) place(path string) string {
	return filepath.Join(m.copy, path[len(filepath.VolumeName(path)):])
}

// copies decides whether a file or directory is copied. The rest of a very large checkout is linked.
func (m *mirror) copies(path string, info fs.FileInfo) bool {
	switch {
	case m.onTheWay[path]:
		return true
	case info.Name() == ".git", !info.IsDir() && !info.Mode().IsRegular() && info.Mode()&fs.ModeSymlink == 0:
		return false
	case slices.ContainsFunc(m.whole, func(dir string) bool { return isWithin(dir, path) }):
		return true
	case !isWithin(m.root, path) || m.files >= maxMirroredFiles || m.bytes+info.Size() > maxMirroredBytes:
		return false
	}
	m.files++
	m.bytes += info.Size()
	return true
}

// build fills the mirror level by level, so that the limits are not spent on one deep directory such as node_modules.
func (m *mirror) build(ctx context.Context) error {
	for dirs := []string{m.top}; len(dirs) > 0 && ctx.Err() == nil; dirs = dirs[1:] {
		entries, _ := os.ReadDir(dirs[0]) // the renderer reports what it cannot read
		for _, entry := range entries {
			path := filepath.Join(dirs[0], entry.Name())
			info, err := entry.Info()
			switch {
			case err != nil || path == m.copy:
			case !m.copies(path, info):
				_ = os.Symlink(path, m.place(path)) // Windows may not allow it, and few commands need these files
			case info.IsDir():
				dirs = append(dirs, path)
				if err := os.Mkdir(m.place(path), 0o700); err != nil {
					return err
				}
			default:
				if err := copyFile(path, m.place(path), info); err != nil {
					return err
				}
			}
		}
	}
	return ctx.Err()
}

func copyFile(from, to string, info fs.FileInfo) error {
	if info.Mode()&fs.ModeSymlink != 0 {
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	}
	source, err := os.Open(from)
	if err != nil {
		return nil //nolint:nilerr // the renderer reports what it cannot read
	}
	defer func() { _ = source.Close() }() // it is only read
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(file, source)
	return errors.Join(err, file.Close())
}
