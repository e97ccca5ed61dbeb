package workspace

import (
	"cmp"
	"errors"
	"path"
	"path/filepath"
	"sync"

	"github.com/edsctl/edsctl/internal/read/checkout"
	"github.com/edsctl/edsctl/internal/read/input"
)

var errOtherAssignment = errors.New("it holds the assignment of another cluster")

// focus guides the references that a search follows. It omits the EDS files that do not matter, because a CDS file can lead to
// thousands, and gives the user's files the user's names. A nil focus does neither. Only its queries may run concurrently.
type focus struct {
	tree  input.Tree
	scope *checkout.Scope

	baseNames   map[string]bool   // of the user's files, which spares all others the system calls
	spelling    map[string]string // the names under which the user knows files, by entry
	directories map[string]bool   // at and above those files

	omitted  map[string]bool // by absolute path
	wasAsked sync.Map        // those of them that a reference has led to
}

func newFocus(tree input.Tree, scope *checkout.Scope) *focus {
	return &focus{
		tree: tree, scope: scope,
		baseNames: map[string]bool{}, spelling: map[string]string{}, directories: map[string]bool{}, omitted: map[string]bool{},
	}
}

func (f *focus) addFiles(names ...string) {
	for _, name := range names {
		f.redirect(name, name)
		for dir := filepath.Dir(f.scope.Abs(name)); !f.directories[dir]; dir = filepath.Dir(dir) {
			f.directories[dir] = true
		}
	}
}

// redirect leads the references to one file to another.
func (f *focus) redirect(from, to string) {
	f.baseNames[filepath.Base(from)] = true
	f.spelling[f.entry(from)] = to
}

// has reports whether a name is one of the user's files.
func (f *focus) has(name string) bool {
	return f.baseNames[path.Base(name)] && f.spelling[f.entry(name)] != ""
}

func (f *focus) hasFileBelow(dir string) bool { return f.directories[f.scope.Abs(dir)] }

// entry returns a path that is equal for all names of one entry in a directory. Two links to one file stay apart, because each
// belongs to its own deployment.
func (f *focus) entry(name string) string {
	return filepath.Join(f.scope.RealPath(filepath.Dir(name)), filepath.Base(name))
}

// addLinks returns the other names that some symbolic links give to the files, because a bootstrap may use any of them.
func (f *focus) addLinks(links []string) (names []string) {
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

// spell returns the user's name for a file, so that its findings have that name however it was reached.
func (f *focus) spell(name string) string {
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

func (f *focus) omit(name string) { f.omitted[f.scope.Abs(name)] = true }

// admit stops omitting some files, and reports whether a reference has led to one of them already.
func (f *focus) admit(names []string) (wasAsked bool) {
	for _, name := range names {
		delete(f.omitted, f.scope.Abs(name))
		if _, found := f.wasAsked.LoadAndDelete(f.scope.Abs(name)); found {
			wasAsked = true
		}
	}
	return wasAsked
}

// omits reports whether a reference to a path is not to be followed.
func (f *focus) omits(name string) bool {
	if f == nil || !f.omitted[f.scope.Abs(name)] {
		return false
	}
	f.wasAsked.Store(f.scope.Abs(name), true)
	return true
}
