package workspace

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file links some inputs as if their whole project had been named, and then narrows the result to them.

// purpose says what some files are loaded for.
type purpose int

const (
	forFindings purpose = iota
	forTraffic
)

// loading is some inputs on their way to being linked.
type loading struct {
	*Workspace
	args    []string
	inputs  []*File
	use     purpose
	builds  *builds
	foreign []string // the files of the other side of a comparison, which are no neighbours

	search     *search // nil if no other file can matter
	neighbours []*File
	planned    *plan.Result
}

// subjects returns the inputs that other files of the project can affect. A damaged file can have any content.
func (l *loading) subjects() []*File {
	return slices.DeleteFunc(slices.Clone(l.inputs), func(f *File) bool {
		switch {
		case !l.isInTree(f), f.Err != nil, f.isReported(), f.Unevaluated(), f.hasGivenCluster():
			return true
		case len(f.Bootstraps()) > 0:
			return !skim.HasConfigSource(f.Name, f.Data)
		}
		return !hasConfigExtension(f.Name) && !hasContent(f.File)
	})
}

func (f *File) hasGivenCluster() bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Cluster != nil && r.Cluster.FromFlag })
}

// seek decodes the neighbours of the subjects, and of those of another version of the inputs.
func (l *loading) seek(ctx context.Context, others ...*File) {
	subjects := append(l.subjects(), others...)
	keys := grouping.Map(l.builds.setAside, func(in *input.File) string { return in.Name })
	if len(subjects)+len(keys) == 0 {
		return
	}

	arguments := grouping.Map(subjects, func(f *File) project.Argument { return project.Argument{Name: f.Name, IsNamed: f.Named} })
	arguments = append(arguments, grouping.Map(keys, func(name string) project.Argument { return project.Argument{Name: name} })...)
	if of := l.config.Place.Of; of != "" {
		arguments = append(arguments, project.Argument{Name: of, IsNamed: true})
	}
	s := l.newSearch(ctx, arguments, append(withFollowed(l.inputs), keys...), l.args, l.builds.keys)
	isForeign := grouping.Set(l.foreign, l.scope.Abs)
	s.unread = slices.DeleteFunc(s.unread, func(t *text) bool { return isForeign[l.scope.Abs(t.name)] })
	s.isForFindings = l.use == forFindings && !l.config.Compared
	for _, f := range l.inputs {
		if f.hasGivenCluster() {
			s.focus.Omit(f.Name)
		}
	}

	parts := slices.DeleteFunc(slices.Clone(subjects), func(f *File) bool { return len(f.Bootstraps()) > 0 && len(f.Embedded) == 0 })
	s.seekLoaders(append(withFollowed(parts), keys...)...)
	if of := l.config.Place.Of; of != "" {
		s.seekLoaders(of)
	}
	if !l.needsOnlyLoaders() {
		s.seekPartners(subjects)
	}
	s.run(ctx)
	l.search = s
	l.addLoadedKeys(ctx, subjects)
}

// addLoadedKeys makes an input of each key of a build that a neighbour outside the builds loads.
func (l *loading) addLoadedKeys(ctx context.Context, subjects []*File) {
	outside := slices.DeleteFunc(slices.Clone(l.search.found), func(f *File) bool { return l.builds.keys.isKey(f.Name) })
	isLoaded := grouping.Set(withFollowed(outside), func(name string) string { return name })
	keys := grouping.Where(l.builds.setAside, func(in *input.File) bool { return isLoaded[in.Name] })
	if len(keys) == 0 {
		return
	}

	files := l.readAll(ctx, keys)
	l.inputs = append(l.inputs, files...)
	if !l.needsOnlyLoaders() {
		l.search.seekPartners(slices.Concat(subjects, files))
		l.search.run(ctx)
	}
}

// needsOnlyLoaders reports whether the inputs are compared with another kind of side. That would lack the partners of the project.
func (l *loading) needsOnlyLoaders() bool {
	return l.config.Compared && l.config.Change == nil && l.config.Directory == "" && l.config.Place.Of == ""
}

// link pairs the inputs with each other and with their neighbours. earlier may be nil.
func (l *loading) link(ctx context.Context, earlier *plan.Record) {
	if l.search != nil {
		l.neighbours = append(l.search.neighbours(l.inputs), l.search.fillInputs(l.inputs)...)
		if l.needsOnlyLoaders() {
			l.neighbours = slices.DeleteFunc(l.neighbours, func(f *File) bool { return !slices.ContainsFunc(f.Followed, l.search.focus.Has) })
		}
		l.parseUnreached(ctx, slices.Concat(l.inputs, l.neighbours))
	}
	l.builds.dropAssignments(slices.Concat(l.inputs, l.neighbours), l.builds.serving.onlyForBuilds)

	switch {
	case len(l.neighbours) == 0:
		l.planned = l.Workspace.link(l.inputs, nil, l.search, earlier)
	case l.config.Change != nil:
		l.compareNeighbours(earlier)
	default:
		l.linkAndSelect(earlier)
	}
	l.noteSearch()
}

func (l *loading) linkAndSelect(earlier *plan.Record) {
	// The other files are linked with the stand-ins of templates, so the templates themselves are linked apart.
	Link(grouping.Where(l.inputs, func(f *File) bool { return f.hasStandIn }))
	files := slices.DeleteFunc(slices.Clone(l.inputs), func(f *File) bool { return f.hasStandIn })

	subjects := slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return !l.isInTree(f) || f.Err != nil })
	s := newSelection(files, subjects, l.neighbours)
	s.place = l.config.Place.Of
	l.planned = l.Workspace.link(files, l.neighbours, l.search, earlier)
	s.distribute(files, l.neighbours, l.config.Subject)
}

// parseUnreached parses the inputs that were left to another one which, as its bootstrap reads it, does not lead to them.
func (w *Workspace) parseUnreached(ctx context.Context, files []*File) {
	referenced := referencedFiles(files)
	for _, f := range files {
		if referenced[f] == nil {
			w.parseOpened(ctx, f)
		}
	}
}

func (l *loading) noteSearch() {
	if l.search == nil {
		return
	}
	for _, f := range l.subjects() {
		f.mayBeMisshapen = !f.Referenced && f.isWrittenConfig() && slices.ContainsFunc(f.Resources, isBare)
	}
	if i := slices.IndexFunc(l.inputs, func(f *File) bool { return !f.Referenced && !f.Skipped }); i >= 0 {
		l.inputs[i].notes = append(l.inputs[i].notes, l.search.notes...)
	}
}

func (l *loading) leftOut() leftOutFiles {
	if l.search == nil {
		return nil
	}
	return findLeftOut(l.inputs, l.search.unusable)
}
