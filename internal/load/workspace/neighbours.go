package workspace

import (
	"context"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/k8s"
	"github.com/edsctl/edsctl/internal/read/placeholder"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Neighbourhood is the result of a search for the files that use some others.
type Neighbourhood struct {
	Files []*File
	Notes diag.Notes // say what could not be searched or used
}

// Neighbours is NeighboursAmong for one file that has not been read. The file itself is in the result if it is paired by name.
func (w *Workspace) Neighbours(ctx context.Context, name string) Neighbourhood {
	s := w.newSearch(name)
	var own *File
	parse := sync.OnceFunc(func() { // only if needed, because the file may be large
		data, _ := w.readRegular(name) // the caller reports a file that cannot be read
		own = w.Parse(name, data, true)
		s.focus.addSubject(own)
		s.seekClusters([]*File{own}, nil)
	})
	dir := deployment.DirectoryOf(name)
	s.isPartner = func(text eds.FollowedFile) bool {
		if deployment.DirectoryOf(text.Name) != dir || !skim.HasEDSClusters(text.Source) || skim.ContainsAny(text.Source, fileWords(name)...) {
			return false
		}
		parse()
		return s.mayAskByName(text)
	}
	found := s.run(ctx)
	if own != nil && len(found.Files) > 0 && len(own.Bootstraps()) == 0 {
		found.Files = append(found.Files, own)
	}
	Link(found.Files)

	if len(found.Files) == 0 && len(s.seen.withClusters) > 0 {
		parse()
	}
	if own != nil {
		subject := []*File{own}
		if own.Deployments == nil { // it may hold its clusters itself
			Link(subject)
		}
		found.Notes = append(found.Notes, w.newLeftOutFinder(subject, found.Files, s.seen).notes(subject, "")...)
	}
	return found
}

// NeighboursAmong returns the linked files that load one of some files: their bootstraps, or a CDS file that has none. It leaves out
// the assignments that do not affect those files. Copies of the files that are among the inputs are also paired by name.
func (w *Workspace) NeighboursAmong(ctx context.Context, inputs []*File, names ...string) Neighbourhood {
	s := w.newSearch(names...)
	var paired, unpaired []*File
	for _, f := range inputs {
		switch {
		case !s.focus.has(f.Name), f.Referenced:
		case !slices.ContainsFunc(f.Resources, lacksCluster):
			paired = append(paired, f)
		default:
			own := new(*f)
			own.File = new(*f.File)
			s.focus.addSubject(own)
			unpaired = append(unpaired, own)
		}
	}
	s.seekClusters(unpaired, inputs)
	s.isPartner = s.mayAskByName

	found := s.run(ctx)
	if len(found.Files) > 0 {
		found.Files = append(found.Files, unpaired...)
	}
	Link(found.Files)

	leftOut := w.newLeftOutFinder(inputs, found.Files, s.seen)
	found.Notes = append(found.Notes, leftOut.notes(slices.Concat(paired, unpaired), "")...)
	return found
}

// search finds the files that load some others. Its workspace follows only the EDS files that matter to those.
type search struct {
	*Workspace
	names []string
	// unrelated has the names that show no sign of Envoy. A work tree has thousands, so only what git lists is searched for them.
	unrelated map[string]bool
	// previous, if set, reads the files as they were before a Change, which may have removed a key.
	previous *Workspace
	// isForFindings is set if nothing is simulated or compared, so that more placeholders can get samples.
	isForFindings bool
	// readsTemplates is set if files such as envoy.yaml.tmpl are candidates.
	readsTemplates bool
	// ignores reports whether a file is no candidate.
	ignores func(name string) bool
	// isPartner reports whether a text belongs with one of the files although it may not load it. It must be safe for
	// concurrent use.
	isPartner func(eds.FollowedFile) bool
	// folders has those in which clusters are sought by name, by their paths.
	folders map[string]*folder
	// routing has the examined candidates that may lend routes to those clusters.
	routing []string
	// unusable has the templates and damaged files that may have some of those clusters or routes, and then their rivals.
	unusable []*File
	// templateOf has the unfilled form of each partner that has sample values.
	templateOf map[*File]*File
	seen       *sightings
}

func (w *Workspace) newSearch(names ...string) *search {
	s := &search{Workspace: w.derive(), names: names, isPartner: func(eds.FollowedFile) bool { return false }}
	s.unrelated = map[string]bool{}
	s.folders = map[string]*folder{}
	s.templateOf = map[*File]*File{}
	s.seen = newSightings()
	s.readsTemplates = !w.config.Compared
	s.ignores = func(string) bool { return false }
	s.focus = newFocus(w.config.Input.Tree, w.scope)
	s.focus.addFiles(names...)
	return s
}

// run returns the partners and the files that load one of them or of the named files. They are not linked yet, and none of them
// is among the inputs.
func (s *search) run(ctx context.Context, inputs ...string) Neighbourhood {
	if s.config.ClusterFile != "" || slices.Contains(s.names, input.Stdin) {
		return Neighbourhood{}
	}
	list := s.listCandidates(ctx, inputs)
	names := slices.Concat(s.names, s.focus.addLinks(list.links))
	found := s.withoutTestProxies(s.parseRelated(s.related(ctx, names, list.paths)))
	found = s.withRoutes(s.withoutContested(s.withoutRivalTemplates(found)))
	s.dropRepeatedClusters(found)
	return Neighbourhood{Files: found, Notes: slices.Concat(list.notes, s.explainUnusable())}
}

// candidate is what a search keeps of a file that it has read.
type candidate struct {
	eds.FollowedFile                   // the source is nil unless the file has to be parsed
	isEDSFile, mayReference, isPartner bool
	hasEDSClusters, mayLendRoutes      bool
	mentionsKey                        bool // of a manifest that is searched for
}

// related returns the partners and the texts that mention one of some names, then those that mention these, and so on.
func (s *search) related(ctx context.Context, names, paths []string) (found []candidate) {
	for len(names) > 0 && len(paths) > 0 && ctx.Err() == nil {
		read := s.examineAll(paths, names)
		names, paths = nil, nil
		for _, c := range read {
			if c.Source == nil && c.mayReference {
				paths = append(paths, c.Name)
			} else if c.Source != nil && !s.isLeftOut(c.Name) {
				found = append(found, c)
				names = append(names, c.Name)
			}
		}
	}
	return found
}

// referencingAmong returns the names of the candidates that may reference any file.
func referencingAmong(examined []candidate) (found []string) {
	for _, c := range examined {
		if c.mayReference {
			found = append(found, c.Name)
		}
	}
	return found
}

func (s *search) examineAll(paths, subjects []string) []candidate {
	words := fileWords(subjects...)
	byDirectory := sync.OnceValue(func() map[string][]string { return s.byDirectory(subjects) })
	read := make([]candidate, len(paths))
	parallel.For(len(paths), 0, func(i int) { read[i] = s.examine(paths[i], words, byDirectory) })
	for _, c := range read {
		s.focus.edsFiles[c.Name] = c.isEDSFile
		if c.mayLendRoutes {
			s.routing = append(s.routing, c.Name)
		}
		if c.hasEDSClusters {
			s.seen.withClusters[c.Name] = true
		}
	}
	return read
}

// byDirectory groups files by the absolute paths of their directories.
func (s *search) byDirectory(names []string) map[string][]string {
	groups := map[string][]string{}
	for _, name := range names {
		dir := s.scope.Abs(path.Dir(name))
		groups[dir] = append(groups[dir], name)
	}
	return groups
}

// examine reads a candidate. There can be thousands, so the cheapest tests come first.
func (s *search) examine(name string, words []string, subjects func() map[string][]string) (c candidate) {
	data, err := readRegular(s.config.Input.Tree, name, min(s.config.Input.MaxBytes, maxNeighbourBytes))
	c.Name, c.isEDSFile = name, holdsOnlyAssignments(data)
	if err == nil && !c.isEDSFile {
		c.mayReference = skim.MayReference(name, data)
		c.hasEDSClusters = skim.HasEDSClusters(data)
		c.mayLendRoutes = skim.MayLendRoutes(data)
		c.isPartner = s.isPartner(eds.FollowedFile{Name: name, Source: data})
	}

	mayLoadSubject := c.mayReference && skim.ContainsAny(data, words...)
	if c.mayReference && k8s.IsManifest(data) {
		c.mentionsKey = s.mentionsKeyOf(subjects()[s.scope.Abs(path.Dir(name))], name, data)
	}
	if c.isPartner || mayLoadSubject || c.mentionsKey {
		c.Source = data
	}
	return c
}

// isLeftOut reports whether a file would not be read with its directory, or is a link to an input.
func (s *search) isLeftOut(name string) bool {
	return s.hasOutput(name) || s.Uses(name) || s.isExcluded(name) || s.focus.spell(name) != name
}

// parseRelated returns the partners and the files that load a wanted one, unless they are loaded themselves. It starts with the
// last, so that a CDS file is usually parsed only through its bootstrap.
func (s *search) parseRelated(related []candidate) (files []*File) {
	if len(related) == 0 {
		return nil
	}

	wanted, followed := grouping.Set(s.names, AbsPath), map[string]bool{}
	for _, c := range related {
		wanted[AbsPath(c.Name)] = c.isPartner
	}
	for _, c := range slices.Backward(related) {
		if followed[AbsPath(c.Name)] {
			continue
		}

		s.focus.lacksFile = false
		f := s.parseNeighbour(c.Name, c.Source)
		if s.isForFindings {
			if filled := s.fillAddresses(f); len(filled.Followed) > 0 {
				f = filled
			}
		}
		if f.Unevaluated() && len(f.Followed) == 0 {
			s.followTemplate(f)
		}

		isLoader := s.focus.lacksFile || slices.ContainsFunc(f.Followed, func(name string) bool { return wanted[AbsPath(name)] })
		if c.isPartner && !isLoader {
			f = s.readPartner(f, c.FollowedFile)
		}

		isPartner := c.isPartner && f.isWrittenConfig()
		mayHaveLostKey := c.mentionsKey && s.previous != nil
		isUser := isLoader || isPartner || mayHaveLostKey
		if isUser && s.confine(c.Name, c.Name, c.Source) == nil {
			files = append(files, f)
			maps.Copy(followed, grouping.Set(f.plainFollowed(), AbsPath))
		}
	}
	slices.Reverse(files)
	return withoutReferenced(files, nil)
}

// withoutReferenced returns the files that neither one of them nor one of the others references.
func withoutReferenced(files, others []*File) []*File {
	referenced := referencedFiles(slices.Concat(others, files))
	return slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return referenced[f] != nil })
}

// followTemplate gives an unfilled template its content with sample values if it loads one of the files in the wrong shape.
// That holds for any values, whereas its clusters could mislead.
func (s *search) followTemplate(f *File) {
	if !f.template.hasOnlyValues(f) {
		return
	}
	filled := placeholder.Replace(f.Data, placeholder.Samples(f.template.marks))
	sampled := s.parseRendered(f.Name, filled.Text, false, f.template)
	if slices.ContainsFunc(s.names, misshapenIn([]*File{sampled}).has) {
		f.File = sampled.File
	}
}

// isWrittenConfig reports whether a file has configuration for a proxy, as opposed to a template or what a proxy has reported.
func (f *File) isWrittenConfig() bool {
	if !hasContent(f.File) || f.Unevaluated() {
		return false
	}

	listsHosts := slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape.ListsHosts() })
	isReported := f.Log != nil || isDump(f) || f.IsClientStatus() || listsHosts
	return !isReported
}

// fileWords returns the words by which a text can mention some files: their names, and for a template that of its output.
func fileWords(names ...string) (words []string) {
	for _, name := range names {
		output, _ := placeholder.RenderedName(filepath.Base(name))
		words = append(words, filepath.Base(name), output)
	}
	return slices.Compact(slices.Sorted(slices.Values(words)))
}

func lacksCluster(r *eds.Resource) bool { return r.Cluster == nil && r.Kind() == eds.KindAssignment }
