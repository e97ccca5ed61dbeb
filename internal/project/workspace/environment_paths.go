package workspace

import (
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/skim"
)

// This file finds a referenced file among the paths of an environment.

// environment is some paths that are deployed together. A later one comes before an earlier one.
type environment struct {
	name   string
	layers []*layer
}

// layer is one path of an environment. All its names are absolute.
type layer struct {
	pattern      string                     // "" unless the settings have it
	dir          string                     // "" for a file or a glob
	byName       func() map[string][]string // its files, by their base names
	hasBootstrap func() bool
}

// declaredPaths has the environments in the settings of one side. The workspaces of that side share it.
type declaredPaths struct {
	once         sync.Once
	projects     *project.Projects
	environments memo[*environment]
	layers       memo[*layer] // by pattern
	untouched    untouched
}

// ownProjects places files under the settings of their own side of a Change.
func (w *Workspace) ownProjects() *project.Projects {
	c := w.config.Change
	if !w.HasNewSettings() || w.config.Input.Tree == c.Old {
		return w.projects
	}
	w.declared.once.Do(func() {
		w.declared.projects = project.New(w.scope, project.Options{Input: w.config.Input, Settings: c.Settings})
	})
	return w.declared.projects
}

// EnvironmentsListing returns the names of the environments of a file, under the settings of its own side.
func (w *Workspace) EnvironmentsListing(name string) []string {
	projects := w.ownProjects()
	if len(projects.Environments()) == 0 || !w.isFileInput(name) {
		return nil
	}
	return joinNames(grouping.Map(projects.Place(name).Listings, func(l plan.Listing) string { return l.Environment }))
}

func (w *Workspace) environmentNamed(name string) *environment {
	return w.declared.environments.get(name, func() *environment {
		return &environment{name, grouping.Map(w.ownProjects().PathsOf(name), w.layerAt)}
	})
}

func (w *Workspace) layerAt(pattern string) *layer {
	return w.declared.layers.get(pattern, func() *layer {
		spelled := w.relativeName(pattern)
		l := w.layerOf(func() []string {
			files, _ := input.Find(context.Background(), []string{spelled}, w.config.Input) // a stale path has an error of its own
			return grouping.Map(files, func(f *input.File) string { return f.Name })
		})
		l.pattern = pattern
		if info, err := w.config.Input.Tree.Stat(spelled); err == nil && info.IsDir() {
			l.dir = pattern
		}
		return l
	})
}

// layerOf returns a layer with some files, which are listed on first use.
func (w *Workspace) layerOf(list func() []string) *layer {
	list = sync.OnceValue(list)
	byName := func() map[string][]string {
		files := map[string][]string{}
		for _, name := range list() {
			files[path.Base(name)] = append(files[path.Base(name)], w.scope.Abs(name))
		}
		return files
	}
	return &layer{byName: sync.OnceValue(byName), hasBootstrap: sync.OnceValue(func() bool { return slices.ContainsFunc(list(), w.hasBootstrap) })}
}

func (w *Workspace) hasBootstrap(name string) bool {
	text, _ := w.readRegular(name) // loading reports the error
	return skim.HasBootstrap(text)
}

// layerIndex returns that of the last path which has a file, or -1.
func (w *Workspace) layerIndex(e *environment, name string) int {
	for i, l := range slices.Backward(e.layers) {
		if w.isInLayer(l, name) {
			return i
		}
	}
	return -1
}

func (w *Workspace) isInLayer(l *layer, name string) bool {
	if l.dir != "" {
		return w.isBelow(l.dir, name)
	}
	return slices.Contains(l.byName()[path.Base(name)], w.scope.Abs(name))
}

// findInEnvironment returns the file that a clean reference means among the paths of an environment, or "". The longest ending of
// the reference wins, and then the last path. Another path with a bootstrap is for another proxy. e may be nil.
func (w *Workspace) findInEnvironment(e *environment, from, reference string) (found string) {
	if e == nil || strings.HasPrefix(reference, "../") {
		return ""
	}

	own, longest := w.layerIndex(e, from), 0
	for i, l := range slices.Backward(e.layers) {
		candidates := w.placesInLayer(l, from, reference)
		if i == own {
			isInOwn := func(name string) bool { return w.isInLayer(l, name) }
			candidates = append(grouping.Where(slices.Collect(w.placesNear(from, reference)), isInOwn), candidates...)
		}

		k := slices.IndexFunc(candidates, func(name string) bool { return name != from && w.exists(name) })
		if k < 0 || sharedEnding(candidates[k], reference) <= longest || i != own && l.hasBootstrap() {
			continue
		}
		found, longest = candidates[k], sharedEnding(candidates[k], reference)
	}
	return found
}

// placesInLayer returns those that a reference may mean, the best first. They are spelt like the file that has it.
func (w *Workspace) placesInLayer(l *layer, from, reference string) []string {
	var places []string
	if l.dir != "" {
		places = suffixesIn(filepath.ToSlash(l.dir), reference)
	} else {
		places = slices.Clone(l.byName()[path.Base(reference)])
		slices.SortStableFunc(places, func(a, b string) int { return sharedEnding(b, reference) - sharedEnding(a, reference) })
	}

	dir := path.Dir(from)
	return grouping.Map(places, func(place string) string {
		relative, _ := filepath.Rel(w.scope.Abs(dir), place) // both are absolute
		return path.Join(dir, filepath.ToSlash(relative))
	})
}

func (w *Workspace) exists(name string) bool {
	_, err := w.config.Input.Tree.Stat(name)
	return err == nil
}

// sharedEnding counts the elements with which two paths end.
func sharedEnding(a, b string) (elements int) {
	for a = filepath.ToSlash(a); a != path.Dir(a) && path.Base(a) == path.Base(b); a, b = path.Dir(a), path.Dir(b) {
		elements++
	}
	return elements
}

// NameInScope returns the name of a file below the path through which the workspace's scope has it. ok is false if it has no scope,
// or the file is not listed there.
func (w *Workspace) NameInScope(name string) (_ string, ok bool) {
	if w.environment == nil {
		return "", false
	}
	i := w.layerIndex(w.environment, name)
	if i < 0 {
		return "", false
	}

	if dir := w.environment.layers[i].dir; dir != "" {
		relative, _ := filepath.Rel(dir, w.scope.Abs(name)) // both are absolute
		return filepath.ToSlash(relative), true
	}
	return path.Base(name), true
}
