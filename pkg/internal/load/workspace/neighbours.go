package workspace

import (
	"bytes"
	"cmp"
	"context"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/parallel"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
)

// maxNeighbourBytes keeps the search from reading dumps and other large files that happen to lie nearby.
const maxNeighbourBytes = 8 << 20

// Neighbourhood is the result of a search for the files that use some others.
type Neighbourhood struct {
	Files        []*File
	IsIncomplete bool // the project was too large to search
}

// Neighbours loads the files that a file would be linked to if its directory were read: the CDS file that references an EDS
// file or asks for its assignment by name, and the bootstrap of that. The file itself is among them if it is paired by name.
// Unreadable files are left out, and so are the assignments that do not affect those of the file.
func (w *Workspace) Neighbours(ctx context.Context, name string) Neighbourhood {
	if name == input.Stdin || w.config.ClusterFile != "" {
		return Neighbourhood{}
	}
	s := w.newSearch(name)
	var own *File
	parse := sync.OnceFunc(func() { // only if needed, because the file may be large
		data, _ := w.readRegular(name) // the caller reports a file that cannot be read
		own = w.Parse(name, data, true)
		s.focus.addSubject(own)
	})
	mentions := mentionsAny(name)
	s.isPartner = func(text eds.FollowedFile) bool {
		if !hasEDSClusters(text) || mentions(text.Source) {
			return false
		}
		parse()
		return asksByName(text, own)
	}
	found := s.run(ctx, map[string]bool{AbsPath(name): true})
	if own != nil && len(found.Files) > 0 && len(own.Bootstraps()) == 0 {
		found.Files = append(found.Files, own)
	}
	Link(found.Files)
	return found
}

// Referrers is Neighbours for several files, without the clusters that only ask by name.
func (w *Workspace) Referrers(ctx context.Context, names ...string) Neighbourhood {
	if w.config.ClusterFile != "" {
		return Neighbourhood{}
	}
	seen := map[string]bool{}
	for _, name := range names {
		seen[AbsPath(name)] = true
	}
	found := w.newSearch(names...).run(ctx, seen)
	Link(found.Files)
	return found
}

// search finds the neighbours of some files. Its workspace follows only the EDS files that matter to them.
type search struct {
	*Workspace
	names []string
	// isPartner reports whether a text belongs with one of the files although it may not reference it. It may be nil, and
	// must be safe for concurrent use.
	isPartner func(eds.FollowedFile) bool
	// links are the symbolic links in the directories that were listed.
	links []string
	// listings has the entries of those directories, by absolute path.
	listings map[string][]fs.DirEntry
}

func (w *Workspace) newSearch(names ...string) *search {
	s := &search{Workspace: w.derive(), names: names, listings: map[string][]fs.DirEntry{}}
	s.focus = newFocus(w.config.Input.Tree, names)
	return s
}

// run returns the neighbours, which are not linked yet. It skips the absolute paths in seen, and adds those that it reads.
func (s *search) run(ctx context.Context, seen map[string]bool) Neighbourhood {
	var near []string
	for _, dir := range s.directories() {
		near = append(near, s.unseenFiles(dir, s.list(dir), seen)...)
	}
	distant, isIncomplete := s.distantPaths(seen)
	s.addLinkedNames()
	files := s.parseRoots(s.related(s.names, s.candidates(ctx, near)))
	return Neighbourhood{Files: s.addDistantReferrers(ctx, files, distant), IsIncomplete: isIncomplete}
}

// list returns the entries of a directory, or none if it cannot be read.
func (s *search) list(dir string) []fs.DirEntry {
	absolute := s.focus.absPath(dir)
	entries, isListed := s.listings[absolute]
	if isListed {
		return entries
	}
	entries, _ = s.config.Input.Tree.ReadDir(dir)
	s.listings[absolute] = entries
	for _, entry := range entries {
		if entry.Type()&fs.ModeSymlink != 0 {
			s.links = append(s.links, path.Join(dir, entry.Name()))
		}
	}
	return entries
}

// addLinkedNames adds the other names that symbolic links give to the files, because a bootstrap may use any of them.
func (s *search) addLinkedNames() {
	for _, link := range s.links {
		if known, target := s.focus.resolve(link); known != "" {
			s.names = append(slices.Clip(s.names), link, target)
			s.focus.needed[path.Base(link)] = true
			s.focus.needed[filepath.Base(target)] = true
		}
	}
}

// unseenFiles returns the paths of a directory's entries that may be configuration and are not in seen, and adds them to it.
func (s *search) unseenFiles(dir string, entries []fs.DirEntry, seen map[string]bool) (paths []string) {
	absoluteDir := s.focus.absPath(dir)
	for _, entry := range entries {
		name := entry.Name()
		mayBeConfig := hasConfigExtension(name) || !s.config.Compared && placeholder.MatchesSourceGlobs(name)
		if !mayBeConfig || name[0] == '.' {
			continue
		}
		if absolute := filepath.Join(absoluteDir, name); !seen[absolute] {
			seen[absolute] = true
			paths = append(paths, path.Join(dir, name))
		}
	}
	return paths
}

func hasConfigExtension(name string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json", ".pb", ".pb_text", ".textproto", ".conf"}, path.Ext(name))
}

// directories returns the directory of each file and the one above. Names such as xds/ and endpoints/ only sort the files of
// one deployment, so it goes on above these, and into them.
func (s *search) directories() (dirs []string) {
	added := map[string]bool{}
	add := func(dir string) {
		if absolute := AbsPath(dir); !added[absolute] {
			added[absolute] = true
			dirs = append(dirs, dir)
		}
	}
	visited := map[string]bool{}
	for _, name := range s.names {
		dir := path.Dir(name)
		if visited[dir] {
			continue
		}
		visited[dir] = true
		add(dir)
		add(path.Join(dir, ".."))
		for _, dir = range roleParents(dir) {
			add(dir)
		}
		for _, entry := range s.list(dir) {
			if entry.IsDir() && deployment.IsRoleDirectory(entry.Name()) {
				add(path.Join(dir, entry.Name()))
			}
		}
	}
	return dirs
}

// neighbour is the text of a file that may be related to those of a search.
type neighbour struct {
	eds.FollowedFile
	isPartner bool
}

// candidates reads the paths, and returns the partners and the texts that may reference a file. There can be thousands of
// paths, so the cheapest tests come first.
func (s *search) candidates(ctx context.Context, paths []string) []neighbour {
	texts := make([]neighbour, len(paths))
	isEDSFile := make([]bool, len(paths))
	parallel.For(len(paths), 0, func(i int) {
		if ctx.Err() != nil {
			return
		}
		data, err := readRegular(s.config.Input.Tree, paths[i], min(s.config.Input.MaxBytes, maxNeighbourBytes))
		isEDSFile[i] = holdsOnlyAssignments(data)
		if err != nil || isEDSFile[i] {
			return
		}
		text := eds.FollowedFile{Name: paths[i], Source: data}
		isPartner := s.isPartner != nil && s.isPartner(text)
		if isPartner || mayReference(text.Name, data) {
			texts[i] = neighbour{text, isPartner}
		}
	})
	for i, p := range paths {
		s.focus.edsFiles[p] = isEDSFile[i]
	}
	return slices.DeleteFunc(texts, func(text neighbour) bool { return text.Name == "" || s.isLeftOut(text.Name) })
}

// isLeftOut reports whether a file would not be read with its directory.
func (s *search) isLeftOut(name string) bool {
	if output, isTemplate := placeholder.RenderedName(name); isTemplate {
		if _, err := s.config.Input.Tree.Stat(output); err == nil {
			return true
		}
	}
	return s.Uses(name) || s.isExcluded(name) || s.focus.spell(name) != name // the last is a link to an input
}

func (s *search) isExcluded(name string) bool {
	return s.config.Input.Exclude != nil && s.config.Input.Exclude(name)
}

// related returns the partners and the texts that mention one of some files, then those that mention these, and so on.
func (s *search) related(names []string, candidates []neighbour) (texts []neighbour) {
	for len(names) > 0 && len(candidates) > 0 {
		mentions := mentionsAny(names...)
		meansOthers := s.meansOthersThan(names, mentions)
		names = nil
		candidates = slices.DeleteFunc(candidates, func(text neighbour) bool {
			isRelated := text.isPartner || mentions(text.Source) && !meansOthers(text.FollowedFile)
			if isRelated {
				texts = append(texts, text)
				names = append(names, text.Name)
			}
			return isRelated
		})
	}
	return texts
}

// parseRoots returns the partners and the texts that reference other files, unless they are referenced themselves. It starts
// with the last, so that a CDS file is usually parsed only through its bootstrap.
func (s *search) parseRoots(texts []neighbour) (files []*File) {
	followed := map[string]bool{}
	for _, text := range slices.Backward(texts) {
		if followed[AbsPath(text.Name)] {
			continue
		}
		f := s.parseNeighbour(text.Name, text.Source)
		if f.Unevaluated() && len(f.Followed) == 0 {
			s.followTemplate(f)
		}
		isPartner := text.isPartner && f.isWrittenConfig()
		if !isPartner && len(f.Followed) == 0 || s.confine(text.Name, text.Name, text.Source) != nil {
			continue
		}
		files = append(files, f)
		for _, name := range f.Followed {
			followed[AbsPath(name)] = true
		}
	}
	slices.Reverse(files)
	return withoutReferenced(files)
}

func withoutReferenced(files []*File) []*File {
	referenced := referencedFiles(files)
	return slices.DeleteFunc(files, func(f *File) bool { return referenced[f] != nil })
}

// followTemplate gives an unfilled template its content with sample values if it loads one of the files in the wrong shape.
// That holds for any values, whereas its clusters could mislead.
func (s *search) followTemplate(f *File) {
	if !f.template.hasOnlyValues(f) {
		return
	}
	filled := placeholder.Replace(f.Data, placeholder.Samples(f.template.marks))
	sampled := s.parseRendered(f.Name, filled.Text, false, f.template)
	misshapen := misshapenIn([]*File{sampled})
	if slices.ContainsFunc(s.names, misshapen.has) {
		f.File = sampled.File
	}
}

// isWrittenConfig reports whether a file has configuration for a proxy, as opposed to a template or what a proxy has reported.
func (f *File) isWrittenConfig() bool {
	listsHosts := slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape.ListsHosts() })
	return len(f.Resources)+len(f.Configs) > 0 && f.Log == nil && !f.Unevaluated() && !isDump(f) && !listsHosts
}

// mayReference reports whether a file may have a config source that names another file.
func mayReference(name string, data []byte) bool {
	return bytes.Contains(data, []byte("path")) || path.Ext(name) == ".pb"
}

// mentionsAny returns a test for whether a text has the name of one of some files, or for a template that of its output.
// There can be thousands of names, so it searches for their extensions and looks up what precedes each.
func mentionsAny(names ...string) func(text []byte) bool {
	words := map[string]bool{}
	lengths := map[string][]int{} // of the words with each ending
	add := func(word string) {
		ending := cmp.Or(path.Ext(word), word)
		words[word] = true
		if !slices.Contains(lengths[ending], len(word)) {
			lengths[ending] = append(lengths[ending], len(word))
		}
	}
	for _, name := range names {
		base := filepath.Base(name)
		add(base)
		if output, isTemplate := placeholder.RenderedName(base); isTemplate && output != "" {
			add(output)
		}
	}
	return func(text []byte) bool {
		for ending, sizes := range lengths {
			for end := 0; ; {
				i := bytes.Index(text[end:], []byte(ending))
				if i < 0 {
					break
				}
				end += i + len(ending)
				if slices.ContainsFunc(sizes, func(n int) bool { return n <= end && words[string(text[end-n:end])] }) {
					return true
				}
			}
		}
		return false
	}
}

func hasEDSClusters(text eds.FollowedFile) bool {
	return bytes.Contains(text.Source, []byte("eds_cluster_config")) || bytes.Contains(text.Source, []byte("edsClusterConfig"))
}

// asksByName reports whether a text with EDS clusters may have that of one of a file's assignments.
func asksByName(text eds.FollowedFile, f *File) bool {
	isMentioned := func(r *eds.Resource) bool { return lacksCluster(r) && containsWord(text.Source, r.Name) }
	return slices.ContainsFunc(f.Resources, isMentioned) && deployment.SameDirectory(text.Name, f.Name)
}

func lacksCluster(r *eds.Resource) bool { return r.Cluster == nil && r.Kind() == eds.KindAssignment }
