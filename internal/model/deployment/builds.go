package deployment

import "path/filepath"

// Listing is what the kustomizations say about a file of a ConfigMap.
type Listing struct {
	Own      *Build   // that of the kustomization that lists it, or nil if several do
	Deployed []*Build // those that have it or have replaced it, except the ones that only serve other overlays
}

// Build is what a kustomization, with those that it includes, puts into ConfigMaps.
type Build struct {
	Files        map[string]BuiltFile // including the replaced ones
	Replacements []Replacement
}

// BuiltFile is the place of a file in a build.
type BuiltFile struct {
	ConfigMap  string
	Level      int // of its kustomization; an overlay's is higher than that of its base
	IsReplaced bool
	Successor  string // the file that has its key in the end, if that is another
}

// Replacement says that Kustomize gives the key of one file in a ConfigMap to another. New is empty if it removes the key. If a key
// has had several files, the earliest comes first.
type Replacement struct{ Old, New string }

// Replace adds a Replacement.
func (b *Build) Replace(old, with string) {
	b.Replacements = append(b.Replacements, Replacement{old, with})

	replaced := b.Files[old]
	replaced.IsReplaced, replaced.Successor = true, with
	b.Files[old] = replaced
}

// file returns the zero value for a file that the build never had.
func (b *Build) file(name string) BuiltFile { return b.Files[filepath.Clean(name)] }

// predecessorOf returns the earliest file whose place another one takes, or "".
func (b *Build) predecessorOf(file string) string {
	for _, x := range b.Replacements {
		if x.New == filepath.Clean(file) {
			return x.Old
		}
	}
	return ""
}

func (s *Set) listingOf(file string) Listing {
	if s.inputs.Listings == nil {
		return Listing{}
	}
	return s.inputs.Listings()[filepath.Clean(file)]
}

// buildOf returns an empty build for a file without one of its own.
func (s *Set) buildOf(file string) *Build {
	if own := s.listingOf(file).Own; own != nil {
		return own
	}
	return &Build{}
}
