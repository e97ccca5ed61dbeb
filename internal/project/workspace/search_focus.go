package workspace

import (
	"cmp"
	"errors"
	"path"
	"path/filepath"
	"sync"

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
)

// This file guides the references that a search for neighbours follows.

// errOtherAssignment is the error of a reference that is not followed.
var errOtherAssignment = errors.New("it holds the assignment of another cluster")

// searchFocus omits the EDS files that do not matter, because a CDS file can lead to
// thousands, and gives the user's files the user's names. A nil one does neither. Only its queries may run concurrently.
type searchFocus struct {
	tree  input.Tree
	scope *checkout.Scope

	baseNames   map[string]bool   // of the user's files, which spares all others the system calls
	spelling    map[string]string // the names under which the user knows files, by entry
	directories map[string]bool   // at and above those files

	omitted  map[string]bool // by absolute path
	wasAsked sync.Map        // those of them that a reference has led to
}

// newSearchFocus returns a Focus without any files.
func newSearchFocus(tree input.Tree, scope *checkout.Scope) *searchFocus {
	return &searchFocus{
		tree: tree, scope: scope,
		baseNames: map[string]bool{}, spelling: map[string]string{}, directories: map[string]bool{}, omitted: map[string]bool{},
	}
}

// AddFiles adds some of the user's files.
func (f *searchFocus) AddFiles(names ...string) {
	for _, name := range names {
		f.Redirect(name, name)
		for dir := filepath.Dir(f.scope.Abs(name)); !f.directories[dir]; dir = filepath.Dir(dir) {
			f.directories[dir] = true
		}
	}
}

// Redirect leads the references to one file to another.
func (f *searchFocus) Redirect(from, to string) {
	f.baseNames[filepath.Base(from)] = true
	f.spelling[f.entry(from)] = to
}

// Has reports whether a name is one of the user's files.
func (f *searchFocus) Has(name string) bool {
	return f.baseNames[path.Base(name)] && f.spelling[f.entry(name)] != ""
}

// HasFileBelow reports whether one of the user's files lies in a directory, at any depth.
func (f *searchFocus) HasFileBelow(dir string) bool { return f.directories[f.scope.Abs(dir)] }

// entry returns a path that is equal for all names of one entry in a directory. Two links to one file stay apart, because each
// belongs to its own deployment.
func (f *searchFocus) entry(name string) string {
	return filepath.Join(f.scope.RealPath(filepath.Dir(name)), filepath.Base(name))
}

// AddLinks returns the other names that some symbolic links give to the files, because a bootstrap may use any of them.
func (f *searchFocus) AddLinks(links []string) (names []string) {
	for _, link := range links {
		target, err := f.tree.RealPath(link)
		known := cmp.Or(f.spelling[target], f.spelling[f.entry(link)])
		if err == nil && known != "" {
			names = append(names, link, target)
			f.baseNames[path.Base(link)] = true
			f.baseNames[filepath.Base(target)] = true
			f.spelling[target] = known
		}
	}
	return names
}

// Spell returns the user's name for a file, so that its findings have that name however it was reached.
func (f *searchFocus) Spell(name string) string {
	if f == nil || !f.baseNames[path.Base(name)] {
		return name
	}
	if known := f.spelling[f.entry(name)]; known != "" {
		return known
	}
	if target, err := f.tree.RealPath(name); err == nil && f.entry(f.spelling[target]) == target {
		return f.spelling[target]
	}
	return name
}

// Omit keeps references from being followed to a file.
func (f *searchFocus) Omit(name string) { f.omitted[f.scope.Abs(name)] = true }

// Admit stops omitting some files, and reports whether a reference has led to one of them already.
func (f *searchFocus) Admit(names []string) (wasAsked bool) {
	for _, name := range names {
		delete(f.omitted, f.scope.Abs(name))
		if _, found := f.wasAsked.LoadAndDelete(f.scope.Abs(name)); found {
			wasAsked = true
		}
	}
	return wasAsked
}

// Omits reports whether a reference to a path is not to be followed.
func (f *searchFocus) Omits(name string) bool {
	if f == nil || !f.omitted[f.scope.Abs(name)] {
		return false
	}
	f.wasAsked.Store(f.scope.Abs(name), true)
	return true
}
