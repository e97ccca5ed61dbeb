package workspace

import (
	"context"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Neighbourhood is some files with those of their project that affect them, linked.
type Neighbourhood struct {
	Files    []*File
	Unusable []*File    // the templates and damaged files that may belong with them
	Notes    diag.Notes // say what could not be searched or linked
	Unused   diag.Notes // name the unreadable files, and the settings that do not apply
}

// Around links some files with their project, for a command that is about to change them. They need not exist.
func (w *Workspace) Around(ctx context.Context, names []string) Neighbourhood {
	return w.AroundAmong(ctx, names, nil, nil)
}

// AroundAmong is Around for files that were chosen among the inputs of some arguments.
func (w *Workspace) AroundAmong(ctx context.Context, names, args []string, inputs []*input.File) Neighbourhood {
	if len(names) == 0 || w.config.ClusterFile != "" || slices.Contains(names, input.Stdin) {
		return Neighbourhood{Unused: w.unusedSettingsNotes(names)}
	}

	b := w.findBuilds(ctx, args, grouping.Map(names, func(name string) *input.File { return &input.File{Name: name, Named: true} }))
	b.serve(ctx, nil)
	b.selectProxies(ctx)
	around := w.aroundOutside(ctx, names, inputs, b.keys)
	around.Files = append(around.Files, b.deployed()...)
	around.Unused = append(around.Unused, w.unusedSettingsNotes(names)...)
	return around
}

// aroundOutside links some files with those outside the builds. One is parsed only if another may matter to it, because it may be large.
func (w *Workspace) aroundOutside(ctx context.Context, names []string, others []*input.File, keys keyUses) Neighbourhood {
	arguments := grouping.Map(names, func(name string) project.Argument { return project.Argument{Name: name, IsNamed: true} })
	s := w.newSearch(ctx, arguments, names, nil, keys)
	s.clientSigns = &sync.Map{} // the neighbours may show another client than the files did alone
	s.addArguments(others)
	s.seekLoaders(names...)
	s.run(ctx)

	s.found = slices.DeleteFunc(s.found, func(f *File) bool { return keys.isKey(f.Name) && slices.ContainsFunc(f.Followed, s.focus.Has) })
	isLoaded := grouping.Set(withFollowed(s.found), func(name string) string { return name })
	own := s.readOwn(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return keys.isKey(name) && !isLoaded[name] }))
	s.seekPartners(own)
	s.run(ctx)

	own = slices.DeleteFunc(own, func(f *File) bool { return f.isNeighbour })
	neighbours := s.neighbours(own)
	if len(neighbours)+len(s.unusable) == 0 && len(own) < 2 {
		return Neighbourhood{Notes: s.notes, Unused: s.unreadableNotes()}
	}
	s.link(own, neighbours, s, nil)

	files := slices.Concat(neighbours, own)
	isOwn := grouping.Set(names, w.scope.Abs)
	subject := &File{File: &eds.File{Resources: slices.DeleteFunc(ResourcesOf(files), func(r *eds.Resource) bool { return !isOwn[w.scope.Abs(r.File)] })}}
	notes := findLeftOut([]*File{subject}, s.unusable).notes([]*File{subject}, "")
	return Neighbourhood{Files: files, Unusable: s.unusable, Notes: append(s.notes, notes...), Unused: s.unreadableNotes()}
}

// addArguments lets some files be paired with the others, wherever they lie.
func (s *search) addArguments(files []*input.File) {
	isListed := grouping.Set(s.unread, func(t *text) string { return s.scope.Abs(t.name) })
	for _, in := range files {
		s.beside[in.Name] = true
		if isListed[s.scope.Abs(in.Name)] {
			continue
		}
		if t := s.readText(in.Name); t != nil {
			s.unread = append(s.unread, t)
		}
	}
}

// readOwn returns the files with some names. For an EDS file that a neighbour loads, it returns what that has found in it.
func (s *search) readOwn(names []string) (files []*File) {
	if len(s.unread)+len(s.found)+len(s.unusable) == 0 && len(names) < 2 {
		return nil
	}

	loaded := map[string][]*eds.Resource{}
	for _, r := range ResourcesOf(s.found) {
		if r.NamedBy != nil && !r.Embedded && r.NamedBy.File != r.File {
			loaded[r.File] = append(loaded[r.File], r)
		}
	}
	for _, name := range names {
		if len(loaded[name]) > 0 {
			files = append(files, &File{File: &eds.File{Name: name, Resources: loaded[name]}, isNeighbour: true})
		} else if data, err := s.readRegular(name); err == nil { // the caller reports a file that cannot be read
			files = append(files, s.Parse(name, data, true))
		}
	}
	return files
}

// OtherBootstraps returns, for each of some files, the bootstraps that load it and are not among the inputs.
func (w *Workspace) OtherBootstraps(ctx context.Context, names, inputs []string) map[string][]string {
	isInput := grouping.Set(inputs, w.scope.Abs)
	users := map[string][]string{}
	for _, l := range LoadedBy(w.withoutGivenClusters().Around(ctx, names).Files) {
		if l.Absent || isInput[w.scope.Abs(l.By.Name)] || slices.Contains(users[l.File], l.By.Name) {
			continue
		}
		if len(l.By.Bootstraps()) > 0 && !w.isRedirected(l) {
			users[l.File] = append(users[l.File], l.By.Name) // the search spells the files like the names
		}
	}
	return users
}

// withoutGivenClusters returns a workspace without Config.ClusterFile.
func (w *Workspace) withoutGivenClusters() *Workspace {
	without := w.derive()
	without.config.ClusterFile = ""
	return without
}

// lendRoutes lets the routes in other files lead to the clusters that some linked files were given.
func (w *Workspace) lendRoutes(ctx context.Context, files []*File, lenders func() []*deployment.Deployment) {
	if len(files) == 0 {
		return
	}
	set := files[0].Deployments
	set.BorrowRoutes(lenders)
	if w.config.ClusterFile == "" {
		return
	}

	names := namesOf(slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return !w.isInTree(f) || !f.hasGivenCluster() || f.isReported() }))
	set.KeepRoutes(func() *deployment.Set {
		if linked := w.withoutGivenClusters().Around(ctx, names).Files; len(linked) > 0 {
			return linked[0].Deployments
		}
		return &deployment.Set{}
	})
}

// LinkVersion links one version of a file, with the routes that lead to its clusters from other files.
func (w *Workspace) LinkVersion(version *eds.File) *File {
	linked := []*File{{File: new(*version)}}
	Link(linked)
	w.lendRoutes(context.Background(), linked, w.ClusterDeployments)
	return linked[0]
}
