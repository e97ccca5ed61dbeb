package gittree

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Spelling returns a path or glob as git spells it. A disk may accept other spellings, such as "deploy" for "Deploy" or a
// lower-case drive letter, which the revision would not find.
func (t *Tree) Spelling(name string) string {
	if path := t.spell(t.Abs(name)); path != t.Abs(name) {
		return t.Rel(path)
	}
	return name
}

func (t *Tree) spell(path string) string {
	switch {
	case t.entries[path] != nil:
		return path
	case sameFile(path, t.root):
		return t.root
	case path == filepath.Dir(path):
		return path
	}
	dir, base := t.spell(filepath.Dir(path)), filepath.Base(path)
	if t.tracks(dir) {
		committed, _ := t.ReadDir(dir) // either version may lack the directory
		current, _ := t.disk.ReadDir(dir)
		for _, e := range slices.Concat(committed, current) {
			if other := filepath.Join(dir, e.Name()); strings.EqualFold(e.Name(), base) && sameFile(path, other) {
				return other
			}
		}
	}
	return filepath.Join(dir, base)
}

func sameFile(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, err := os.Stat(b)
	return firstErr == nil && err == nil && os.SameFile(first, second)
}
