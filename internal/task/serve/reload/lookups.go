package reload

import (
	"io/fs"
	"maps"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/files/input"
)

// lookups is a tree that records where the workspace looked for files, so that those places can be watched.
type lookups struct {
	input.Tree

	mu    sync.Mutex
	names map[string]bool
}

func (l *lookups) Stat(name string) (fs.FileInfo, error) {
	l.mu.Lock()
	l.names[name] = true
	l.mu.Unlock()
	return l.Tree.Stat(name)
}

func (l *lookups) sorted() []string { return slices.Sorted(maps.Keys(l.names)) }
