package workspace

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/plan"
)

// Scope is some plain files of an inventory that are deployed together. A comparison loads it without the others.
type Scope struct {
	plan.Scope

	whole *Inventory
	paths *environment
	known filesByName
}

// filesByName has the readings of each input and neighbour.
type filesByName map[string][]*File

func (inv *Inventory) filesByName() filesByName {
	files := filesByName{}
	for _, f := range inv.Files {
		files[f.Name] = append(files[f.Name], f)
	}
	return files
}

// Scopes returns one for each environment that has paths and was read.
func (inv *Inventory) Scopes() (scopes []*Scope) {
	w := inv.workspace
	if inv.planned == nil || len(w.ownProjects().Environments()) == 0 {
		return nil
	}

	known, byName := inv.filesByName(), map[string]*Scope{}
	for _, e := range w.ownProjects().Environments() {
		if len(e.Paths) > 0 {
			byName[e.Name] = &Scope{plan.Scope{Environment: e.Name}, inv, w.environmentNamed(e.Name), known}
		}
		if len(e.Paths) > 0 && !w.declared.untouched.environments[e.Name] {
			scopes = append(scopes, byName[e.Name])
		}
	}

	isPlanned := map[string]bool{}
	for _, planned := range inv.planned.Scopes {
		byName[planned.Environment].Scope = planned
		for _, name := range slices.Concat(planned.Files, planned.Replaced) {
			isPlanned[name] = true
		}
	}
	for _, f := range inv.Files { // such as a damaged file, or an empty list
		if isPlanned[f.Name] || f.Referenced || !f.IsConfiguration() || f.isReported() || !w.isInTree(f) {
			continue
		}
		for _, name := range w.EnvironmentsListing(f.Name) {
			byName[name].Files = append(slices.Clip(byName[name].Files), f.Name)
		}
	}
	return scopes
}

// ScopeOf returns a scope with some files, as if each list were a path of an environment.
func (inv *Inventory) ScopeOf(layers [][]string, borrowed []string) *Scope {
	paths := grouping.Map(layers, func(names []string) *layer { return inv.workspace.layerOf(func() []string { return names }) })
	return &Scope{plan.Scope{Files: slices.Concat(layers...), Borrowed: borrowed}, inv, &environment{layers: paths}, inv.filesByName()}
}

// Layers returns the files that the scope deploys, by the path through which it has them.
func (s *Scope) Layers() [][]string {
	layers := make([][]string, len(s.paths.layers))
	for _, name := range s.deployed() {
		i := max(s.LayerOf(name), 0)
		layers[i] = append(layers[i], name)
	}
	return layers
}

// HasPathsOf reports whether the settings give two scopes the same paths.
func (s *Scope) HasPathsOf(other *Scope) bool {
	return slices.EqualFunc(s.paths.layers, other.paths.layers, func(a, b *layer) bool { return a.pattern == b.pattern })
}

// Names returns the files that count as compared with the scope: its own, those that they reference, and the replaced ones.
func (s *Scope) Names() []string { return grouping.Distinct(append(s.deployed(), s.Replaced...)) }

func (s *Scope) deployed() []string {
	names := append(slices.Clone(s.Files), s.followedFrom(s.Files)...)
	return grouping.Distinct(append(names, grouping.Where(s.followedFrom(s.Borrowed), s.Lists)...))
}

// followedFrom returns the files that some others reference in this scope.
func (s *Scope) followedFrom(names []string) (followed []string) {
	for _, name := range names {
		for _, f := range s.known[name] {
			if f.readFor == nil || slices.Contains(f.readFor, s.Environment) {
				followed = append(followed, f.Followed...)
			}
		}
	}
	return followed
}

// LayerOf returns the index of the last of the scope's paths that has a file, or -1.
func (s *Scope) LayerOf(name string) int { return s.whole.workspace.layerIndex(s.paths, name) }

// Lists reports whether one of the scope's paths has a file.
func (s *Scope) Lists(name string) bool { return s.LayerOf(name) >= 0 }

// SuppliedAs returns the base name of a listed file, and nothing for another.
func (s *Scope) SuppliedAs(file string) []string {
	if !s.Lists(file) {
		return nil
	}
	return []string{path.Base(file)}
}

// Include adds a listed input from which nothing was decoded, because its other version has resources.
func (s *Scope) Include(name string) {
	isUnread := func(f *File) bool { return !f.Referenced && !f.IsConfiguration() && f.SkipReason != SkippedBuilt }
	if slices.ContainsFunc(s.known[name], isUnread) && s.Lists(name) {
		s.Files = append(slices.Clip(s.Files), name)
	}
}

// IsEmpty reports whether the scope has no file of its own.
func (s *Scope) IsEmpty() bool { return len(s.deployed()) == 0 }

// IsSelected reports whether the user's paths lead to any of its files.
func (s *Scope) IsSelected() bool {
	return slices.ContainsFunc(s.deployed(), func(name string) bool { return !s.whole.Unnamed[name] })
}

// MayHave is false for a file that only other environments list.
func (s *Scope) MayHave(name string) bool {
	return s.Lists(name) || len(s.whole.workspace.EnvironmentsListing(name)) == 0
}

// Inputs returns the inventory's files for Names.
func (s *Scope) Inputs() []*File {
	return slices.Concat(grouping.Map(s.Names(), func(name string) []*File { return s.known[name] })...)
}
