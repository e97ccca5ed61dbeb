package workspace

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Change is the comparison of some paths in a revision and in the working tree. Both sides load the bootstraps of the changed files as
// the working tree has them, so that every difference is one that the paths cause.
type Change struct {
	Old, New    input.Tree
	InScope     func(name string) bool // whether the paths include a file
	IsUnchanged func(name string) bool
	IsNarrowed  bool // to a name or a scope, in which case the sides get no sample values

	// FindLoaders sets the rest.
	changed map[string]bool // by absolute path
	loaders []string
	focus   *focus
	notes   diag.Notes // about the clusters that were found by name
	seen    *sightings
}

// FindLoaders searches the working tree, which config reads, for the files outside the paths that load one of the changed files in
// them, or ask a server for its assignment. The changed files need not exist.
func (c *Change) FindLoaders(ctx context.Context, config Config, changed []string) {
	changed = slices.DeleteFunc(slices.Clone(changed), config.isRendered)
	c.changed = grouping.Set(changed, AbsPath)
	if len(changed) == 0 || config.ClusterFile != "" {
		return
	}

	config.Compared = true
	config.Sample = nil // sample values could mislead where only a name links two files
	exact := newWorkspace(config.withDefaults())
	config.Sample = func(string) bool { return true }
	s := newWorkspace(config.withDefaults()).newSearch(changed...)
	config.Input.Tree = c.Old
	s.previous = newWorkspace(config.withDefaults())
	s.readsTemplates = true // both sides get the same sample values
	s.ignores = c.isInput
	outside := s.listCandidates(ctx, nil)
	examined := s.examineAll(outside.paths, nil)
	c.seen = s.seen

	partners := c.findPartners(ctx, exact, changed, examined)
	if len(partners) > 0 {
		clusters := slices.DeleteFunc(slices.Clone(partners), func(f *File) bool { return f.lendsRoutes })
		c.notes.Add(diag.Note{Code: codeContext, Text: ClustersNote(namesOf(clusters)) + routesClause(partners)})
	}

	referrers := c.findReferrers(ctx, s, referencingAmong(examined), outside.links)
	c.loaders = grouping.Distinct(append(referrers, namesOf(partners)...))
	if len(c.loaders) > 0 {
		c.focus = s.focus
		c.focus.omitsNothing = slices.ContainsFunc(changed, c.mayReachAnyCluster) || slices.ContainsFunc(c.loaders, c.isNew)
	}
}

// findReferrers returns those of some files outside the paths that load a changed file.
func (c *Change) findReferrers(ctx context.Context, s *search, referencing, links []string) []string {
	if len(referencing) == 0 {
		return nil
	}

	s.ignores = func(name string) bool { return !c.isInput(name) }
	inside := s.listCandidates(ctx, nil) // a bootstrap may lead to a changed file through one of these
	names := slices.Concat(s.names, s.focus.addLinks(slices.Concat(inside.links, links)))
	related := s.related(ctx, names, slices.Concat(inside.paths, referencing))
	if !slices.ContainsFunc(related, func(text candidate) bool { return !c.isInput(text.Name) }) {
		return nil
	}
	return slices.DeleteFunc(namesOf(s.parseRelated(related)), c.isInput)
}

// isInput reports whether a file is certain to be read with the paths. A directory does not include its hidden entries.
func (c *Change) isInput(name string) bool {
	isHidden := func(element string) bool { return strings.HasPrefix(element, ".") && element != ".." }
	return c.InScope(name) && !slices.ContainsFunc(strings.Split(name, "/"), isHidden)
}

// hasSearched reports whether FindLoaders was called. c may be nil.
func (c *Change) hasSearched() bool { return c != nil && c.changed != nil }

// sightings returns what FindLoaders has seen. A comparison without a Change, for which c is nil, seeks no cluster by name.
func (c *Change) sightings() *sightings {
	if c == nil || c.seen == nil {
		return newSightings()
	}
	return c.seen
}

// mayReachAnyCluster reports whether either version of a file has other configuration than assignments.
func (c *Change) mayReachAnyCluster(name string) bool {
	return slices.ContainsFunc([]input.Tree{c.Old, c.New}, func(tree input.Tree) bool {
		text := textIn(tree, name)
		return !holdsOnlyAssignments(text) && MentionsEnvoy(text)
	})
}

// isNew reports whether the revision lacks a file.
func (c *Change) isNew(name string) bool {
	_, err := c.Old.Stat(name)
	return err != nil
}

// isNewDeployment reports whether the revision has neither a loader nor any of its files.
func (c *Change) isNewDeployment(loader *File) bool {
	for _, name := range withFollowed([]*File{loader}) {
		if !c.isNew(name) {
			return false
		}
	}
	return true
}

// withLoaders returns some inputs, followed by the files that Change.FindLoaders has found.
func (w *Workspace) withLoaders(ctx context.Context, files []*File) []*File {
	c := w.config.Change
	if c == nil || len(c.loaders) == 0 {
		return files
	}

	inputs := withFollowed(files)
	paths := grouping.Set(inputs, AbsPath)
	isCompared := func(name string) bool {
		absolute := AbsPath(name)
		return paths[absolute] || c.changed[absolute]
	}

	var loaders []*File
	for _, name := range slices.DeleteFunc(slices.Clone(c.loaders), isCompared) {
		if f := w.readLoader(name, inputs, isCompared); f != nil {
			f.isNeighbour, f.isCompared = true, isCompared
			f.notes = append(f.notes, c.loaderNotes(f)...)
			loaders = append(loaders, f)
		}
	}

	files = append(files, loaders...)
	w.parseUnreached(ctx, files)
	return files
}

// readLoader returns this side's version of a loader, or nil. If the old inputs do not fit its new version, as when a cluster was renamed
// in both or its hosts have moved to an input, the old side gets the old version.
// Requests that fail only in the mixture would hide those that fail now.
func (w *Workspace) readLoader(name string, inputs []string, isCompared func(string) bool) *File {
	c := w.config.Change
	if w.config.Input.Tree != c.Old {
		return w.readFocused(c.New, name, inputs)
	}

	mixed := w.readFocused(mixedTree{c.New, c.Old, isCompared}, name, inputs)
	if mixed == nil || c.isNewDeployment(mixed) {
		return nil
	}

	differs := func(name string) bool { return !c.IsUnchanged(name) && !isCompared(name) }
	if !slices.ContainsFunc(withFollowed([]*File{mixed}), differs) {
		return mixed
	}

	misfits := misfitsOf(mixed)
	if len(misfits) == 0 && !slices.ContainsFunc(mixed.Resources, lacksEDSFile) {
		return mixed
	}
	old := w.readFocused(c.Old, name, inputs)
	if old == nil {
		return mixed
	}
	current := w.readFocused(c.New, name, inputs)
	known := slices.Concat(misfitsOf(old), misfitsOf(current))
	isOnlyInMixture := func(misfit string) bool { return !slices.Contains(known, misfit) }
	if !slices.ContainsFunc(misfits, isOnlyInMixture) && !c.movesHosts(old, current, isCompared) {
		return mixed
	}

	old.notes.Add(diag.Notef(codeContext, "the changes to %s and its files are compared too, because those in the paths depend on them", name))
	return old
}

func lacksEDSFile(r *eds.Resource) bool { return r.Kind() == eds.KindCluster && readsPath(r) }

// movesHosts reports whether a cluster that listed its hosts now reads a new file in the paths. current may be nil.
func (c *Change) movesHosts(old, current *File, isCompared func(string) bool) bool {
	hadHosts := map[string]bool{}
	for _, r := range old.Used() {
		if isInline(r) && r.Cluster != nil {
			hadHosts[r.Cluster.Message.GetName()] = true
		}
	}
	return current != nil && slices.ContainsFunc(current.Resources, func(r *eds.Resource) bool {
		return readsPath(r) && hadHosts[r.Cluster.Message.GetName()] && isCompared(r.File) && c.isNew(r.File)
	})
}

// readFocused loads a file without the EDS files that the change cannot affect. It returns nil for a file that cannot be evaluated.
func (w *Workspace) readFocused(tree input.Tree, name string, inputs []string) *File {
	focused := w.derive()
	focused.config.Input.Tree = tree
	data, err := focused.readRegular(name)
	if err != nil {
		return nil
	}

	if skim.MayReference(name, data) { // a folder can have a file for each cluster, and a focus is costly
		focused.focus = w.config.Change.focus.cloneFor(tree)
		focused.focus.addFiles(inputs...)
	}
	if f := focused.Parse(name, data, false); !f.Unevaluated() {
		return f
	}
	return nil
}

// misfitsOf describes the errors of a loader, which may be nil, and the clusters and files of listeners, routes or clusters that it lacks.
func misfitsOf(f *File) (misfits []string) {
	if f == nil {
		return nil
	}

	linked := &File{File: new(*f.File), Profile: f.Profile}
	linkRoots([]*File{linked})
	for _, finding := range linked.Report().Findings {
		isMissing := finding.Rule == "config-path-not-found" || finding.Rule == "route-cluster-unknown"
		if isMissing || finding.IsInvalid() {
			misfits = append(misfits, finding.File+": "+finding.Message)
		}
	}
	return misfits
}

// loaderNotes names a loader, or the file of its cluster, in a note about the first changed file that it loads.
func (c *Change) loaderNotes(f *File) diag.Notes {
	for _, r := range f.Resources {
		if r.NamedBy != nil && c.changed[AbsPath(r.File)] && !f.isCompared(r.NamedBy.File) {
			isRoutine := len(c.loaders) == 1 && HasObviousCluster(r, f.Resources)
			return diag.Notes{{Code: codeContext, File: r.File, Text: ContextNote(r), Routine: isRoutine}}
		}
	}
	for _, name := range f.Followed {
		if c.changed[AbsPath(name)] {
			return diag.Notes{{Code: codeContext, File: name, Text: readTogetherNote(f.Name)}}
		}
	}
	return nil
}

// isOutsidePaths reports whether f is a loader of a Change, and one of its files is read only for that reason.
func (f *File) isOutsidePaths(name string) bool { return f.isCompared != nil && !f.isCompared(name) }

// findUnnamed returns the names of the files that were read only because they belong to the loaders of a Change.
func findUnnamed(files []*File) map[string]bool {
	unnamed := map[string]bool{}
	for _, f := range files {
		for _, name := range withFollowed([]*File{f}) {
			if f.isOutsidePaths(name) {
				unnamed[name] = true
			}
		}
	}
	return unnamed
}

// mixedTree has the old version of some files, and the new version of all others.
type mixedTree struct {
	input.Tree
	old   input.Tree
	isOld func(name string) bool
}

func (t mixedTree) versionOf(name string) input.Tree {
	if t.isOld(name) {
		return t.old
	}
	return t.Tree
}

func (t mixedTree) Stat(name string) (fs.FileInfo, error) { return t.versionOf(name).Stat(name) }

// ReadDir also lists the old files that were removed, because a manifest is found by its keys and not by its name.
func (t mixedTree) ReadDir(dir string) ([]fs.DirEntry, error) {
	entries, err := t.Tree.ReadDir(dir)
	isListed := grouping.Set(entries, fs.DirEntry.Name)
	old, _ := t.old.ReadDir(dir) // the directory may be new
	for _, entry := range old {
		if !isListed[entry.Name()] && t.isOld(path.Join(dir, entry.Name())) {
			entries = append(slices.Clip(entries), entry)
		}
	}
	return entries, err
}

func (t mixedTree) RealPath(name string) (string, error) { return t.versionOf(name).RealPath(name) }

func (t mixedTree) ReadFile(ctx context.Context, name string, maxBytes int64) ([]byte, error) {
	return t.versionOf(name).ReadFile(ctx, name, maxBytes)
}
