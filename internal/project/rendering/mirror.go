package rendering

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/project/kustomize"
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
			if IsBundleFile(path) {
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
	if err := s.RelocateFiles(commands); err != nil {
		return nil, fmt.Errorf("cannot copy the files: %w", err)
	}
	return s.Run(ctx, commands), nil
}

// IsBundleFile reports whether a file makes its directory a chart or a kustomization.
func IsBundleFile(path string) bool {
	return filepath.Base(path) == chartFile || kustomize.IsFile(path)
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
		inner, err := m.fill(dirs[0])
		if err != nil {
			return err
		}
		dirs = append(dirs, inner...)
	}
	return ctx.Err()
}

// fill copies or links the entries of a directory, and returns the directories among them that have yet to be filled. It skips
// what cannot be read, which the renderer reports if it matters.
func (m *mirror) fill(dir string) (inner []string, err error) {
	to, err := os.OpenRoot(m.place(dir))
	if err != nil {
		return nil, err
	}
	defer func() { _ = to.Close() }() // each file is closed when it is written
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		info, err := entry.Info()
		switch {
		case err != nil || path == m.copy:
		case !m.copies(path, info):
			_ = os.Symlink(path, m.place(path)) // Windows may not allow it, and few commands need these files
		case info.IsDir():
			inner = append(inner, path)
			if err := to.Mkdir(entry.Name(), 0o700); err != nil {
				return nil, err
			}
		default:
			if err := gittree.CopyFile(to, entry.Name(), path, info); err != nil && !failedToOpen(path, err) {
				return nil, err
			}
		}
	}
	return inner, nil
}

func failedToOpen(path string, err error) bool {
	failure, ok := errors.AsType[*fs.PathError](err)
	return ok && failure.Op == "open" && failure.Path == path
}
