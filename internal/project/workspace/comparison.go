package workspace

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file loads the two sides of a comparison.

// Change is the comparison of some paths in a revision and in the working tree. The neighbours of the paths are compared too, each
// in its own version, but only for what they do to the files in the paths.
type Change struct {
	Old         input.Tree
	IsUnchanged func(name string) bool
	// IsWhole is set if the paths cover the project.
	IsWhole bool
	// Settings are those of the working tree. They equal Config.Settings, which are the revision's, unless they link differently.
	Settings *settings.File
}

// Place lets the only input of a side take the place of another file, so that both sides have the same neighbours.
type Place struct {
	Of      string
	Without []string // the files of both sides, and a directory that belongs to the other one; these have no neighbours
	// Displaced is the new file if a bootstrap loads it, but it takes the place of the old one.
	Displaced string
}

// Inventories is Inventory for the old and the new side of a comparison.
func Inventories(ctx context.Context, sides [2]*Workspace, args [2][]string) (inventories [2]*Inventory, errs [2]error) {
	eachSide := func(do func(i int)) { parallel.For(len(sides), len(sides), do) }

	shared := document.NewShared()
	for _, w := range sides {
		w.config.Shared, w.config.lists = shared, &parsedLists{}
		clear(w.loaders) // those that have read the cluster file share nothing
	}

	if sides[0].config.ParsedOnce != nil {
		sides[0].config.lists = sides[1].config.lists
	}
	sides[1].config.readOld = oldReader(sides[0], sides[1])

	var loads [2]*partsLoading
	eachSide(func(i int) { loads[i] = sides[i].startLoading(ctx, args[i], forTraffic) })
	loads[0].builds.serve(ctx, nil)
	loads[1].builds.serve(ctx, loads[0].builds)
	keepComparable(loads[0].builds, loads[1].builds)
	readTouched(ctx, loads)

	// A revision's neighbours are compared, so both sides need the same ones, even for a file that only one of them has.
	isRevision := sides[1].config.Change != nil
	var others [2][]*File
	if isRevision {
		others = [2][]*File{loads[1].subjects(), loads[0].subjects()}
		sides[1].earlier = sides[0].derive()
	}
	if sides[0].config.Place.Of != "" {
		loads[0].foreign, loads[1].foreign = withFollowed(loads[1].inputs), withFollowed(loads[0].inputs)
	}
	if !isRevision || sides[1].config.ClusterFile == "" { // the revision may lack that file
		eachSide(func(i int) { loads[i].seek(ctx, others[i]...) })
	}
	if isRevision && loads[0].search != nil && loads[1].search != nil {
		decoded := grouping.Set(slices.Concat(loads[0].search.decoded, loads[1].search.decoded), func(t *text) string { return t.name })
		eachSide(func(i int) { loads[i].search.include(ctx, decoded) })
	}

	var earlier *plan.Record
	loads[0].link(ctx, nil)
	if isRevision || sides[0].config.Directory != "" && sides[1].config.Directory != "" {
		earlier = loads[0].planned.Record
	}
	loads[1].link(ctx, earlier)

	eachSide(func(i int) {
		parts, err := loads[i].finish(ctx)
		inventories[i], errs[i] = sides[i].inventoryOf(parts)
		errs[i] = errors.Join(err, errs[i])
	})
	return inventories, errs
}

// oldReader returns the value for Config.readOld.
func oldReader(was, now *Workspace) func(name string) ([]byte, error) {
	if now.config.Change != nil {
		return was.readRegular
	}
	if was.config.Directory == "" || now.config.Directory == "" {
		return nil
	}

	return func(name string) ([]byte, error) {
		relative, err := filepath.Rel(AbsPath(now.config.Directory), AbsPath(name))
		if err != nil || !filepath.IsLocal(relative) {
			return nil, fs.ErrNotExist
		}
		return was.readRegular(filepath.Join(was.config.Directory, relative))
	}
}

// compareNeighbours links the neighbours like inputs.
func (l *loading) compareNeighbours(earlier *plan.Record) {
	unnamed := unselectedAmong(l.inputs, l.neighbours)
	l.planned = l.Workspace.link(l.inputs, l.neighbours, l.search, earlier)
	for _, f := range l.neighbours {
		f.unnamed = unnamed
	}
	if l.config.Input.Tree != l.config.Change.Old {
		l.search.notes = append(l.search.notes, l.contextNotes(unnamed)...)
	}
	isUnused := func(f *File) bool {
		return len(f.Configs) == 0 && len(f.Resources) > 0 && !slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return !lacksCluster(r) })
	}
	l.inputs = append(l.inputs, slices.DeleteFunc(slices.Clone(l.neighbours), isUnused)...)
}

// contextNotes names the files outside the paths that have the clusters and routes of a changed assignment.
func (l *loading) contextNotes(unnamed map[string]bool) diag.Notes {
	all := ResourcesOf(slices.DeleteFunc(slices.Concat(l.inputs, l.neighbours), func(f *File) bool { return f.Referenced }))
	changed := slices.DeleteFunc(slices.Clone(all), func(r *eds.Resource) bool {
		return r.NamedBy == nil || !unnamed[r.NamedBy.File] || unnamed[r.File] || l.config.Change.IsUnchanged(r.File)
	})
	if len(changed) == 0 {
		return nil
	}

	note := clusterNote(changed, l.planned.Set, unnamed)
	note.Routine = len(changed) == 1 && HasObviousCluster(changed[0], all)
	return diag.Notes{note}
}

// locators returns the functions that place files under the settings of the revision and of the working tree. A file that the new
// settings exclude is paired on neither side, so that only the doubtful pairs differ, unless an environment of the revision lists it.
func (c *Change) locators(w *Workspace, files []*File, s *search) (earlier, own func(string) plan.Place) {
	earlier = w.locator(w.projects, files, s)
	listed := w.locator(w.ownProjects(), files, s)
	return earlier, func(name string) plan.Place {
		place := listed(name)
		place.IsExcluded = c.Settings.Excluded(name) && len(earlier(name).Listings) == 0
		return place
	}
}

// HasNewSettings reports whether the two sides of a Change exclude other paths, or declare other environments.
func (w *Workspace) HasNewSettings() bool {
	return w.config.Change != nil && w.config.Change.Settings != w.config.Settings
}

// isOutsidePaths reports whether f is a neighbour in a Change, and one of its files is read only for that reason.
func (f *File) isOutsidePaths(name string) bool { return f.unnamed[name] }

// hasLostFile reports whether a reference passes over a deleted file, to one that the revision had too. That one belongs to another
// deployment.
func (c *Change) hasLostFile(passed []string, found string) bool {
	existed := func(name string) bool {
		_, err := c.Old.Stat(name)
		return err == nil
	}
	return c != nil && slices.ContainsFunc(passed, existed) && existed(found)
}

// ChoosePlace returns the file whose place two versions of one take: the one that a bootstrap loads, else the one in the project,
// else the old one. A whole proxy and a part of one are no such versions.
func (w *Workspace) ChoosePlace(ctx context.Context, older, newer string) (_ Place, areVersions bool) {
	isProxy := func(name string) bool {
		data, _ := w.readRegular(name) // loading reports the error
		return skim.HasBootstrap(data)
	}
	if isProxy(older) != isProxy(newer) {
		return Place{}, false
	}

	both := []string{older, newer}
	s := w.newSearch(ctx, grouping.Map(both, func(name string) project.Argument { return project.Argument{Name: name, IsNamed: true} }), both, nil, keyUses{})
	s.seekLoaders(newer)
	s.run(ctx)

	isLoaded := func(name string) bool {
		return slices.ContainsFunc(s.found, func(f *File) bool { return slices.Contains(f.Followed, name) })
	}
	isInProject := func(name string) bool { return !w.projects.Place(name).IsApart }
	place := Place{Of: older, Without: both}
	if isLoaded(newer) {
		place.Displaced = newer
	}
	if isLoaded(newer) || !isInProject(older) && isInProject(newer) {
		s.seekLoaders(older)
		s.run(ctx)
		if !isLoaded(older) {
			return Place{Of: newer, Without: both}, true
		}
	}
	return place, true
}
