package workspace

import (
	"bytes"
	"context"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
)

// maxNeighbourBytes keeps the search from reading dumps and other large files that happen to lie nearby.
const maxNeighbourBytes = 8 << 20

// Neighbours loads the files that a file would be linked to if its directory were read: the CDS file that references an EDS
// file or asks for its assignment by name, and the bootstrap of that. The file itself is among them if it is paired by name.
// Unreadable files are left out, and so are the assignments that do not affect those of the file.
func (w *Workspace) Neighbours(ctx context.Context, name string) []*File {
	if name == input.Stdin || w.config.ClusterFile != "" {
		return nil
	}
	s := w.newSearch(name)
	var own *File
	parse := sync.OnceFunc(func() { // only if needed, because the file may be large
		data, _ := w.readRegular(name) // the caller reports a file that cannot be read
		own = w.Parse(name, data, true)
		s.focus.addSubject(own)
	})
	s.isPartner = func(text eds.FollowedFile) bool {
		if !hasEDSClusters(text) || mentionsFile(text.Source, name) {
			return false
		}
		parse()
		return asksByName(text, own)
	}
	files := s.run(ctx, map[string]bool{AbsPath(name): true})
	if own != nil && len(files) > 0 && len(own.Bootstraps()) == 0 {
		files = append(files, own)
	}
	Link(files)
	return files
}

// Referrers is Neighbours without the clusters that only ask by name.
func (w *Workspace) Referrers(ctx context.Context, name string) []*File {
	if w.config.ClusterFile != "" {
		return nil
	}
	files := w.newSearch(name).run(ctx, map[string]bool{AbsPath(name): true})
	Link(files)
	return files
}

// search finds the neighbours of some files. Its workspace follows only the EDS files that matter to them.
type search struct {
	*Workspace
	names []string
	// isPartner reports whether a text belongs with one of the files although it may not reference it. It may be nil.
	isPartner func(eds.FollowedFile) bool
}

func (w *Workspace) newSearch(names ...string) *search {
	s := &search{Workspace: w.derive(), names: names}
	s.focus = newFocus(names)
	return s
}

// run returns the neighbours, which are not linked yet. It skips the absolute paths in seen, and adds to them.
func (s *search) run(ctx context.Context, seen map[string]bool) []*File {
	var paths []string
	for _, dir := range s.directories(seen) {
		entries, _ := s.config.Input.Tree.ReadDir(dir)
		for _, entry := range entries {
			p := path.Join(dir, entry.Name())
			isExcluded := s.config.Input.Exclude != nil && s.config.Input.Exclude(p)
			if input.Match([]string{"[^.]*.{yaml,yml,json,pb,pb_text,textproto,conf}"}, p) && !seen[AbsPath(p)] && !s.Uses(p) && !isExcluded {
				paths = append(paths, p)
			}
		}
	}
	return s.parseRoots(s.related(ctx, paths))
}

// directories returns the directory of each file and the one above. Names such as xds/ and endpoints/ only sort the files of
// one deployment, so it goes on above these, and for partners also into them.
func (s *search) directories(seen map[string]bool) (dirs []string) {
	add := func(dir string) (isNew bool) {
		isNew = !seen[AbsPath(dir)]
		if isNew {
			seen[AbsPath(dir)] = true
			dirs = append(dirs, dir)
		}
		return isNew
	}
	isRole := func(dir string) bool { return deployment.IsRoleDirectory(filepath.Base(AbsPath(dir))) }
	for _, name := range s.names {
		dir := path.Dir(name)
		isNew := add(dir)
		add(path.Join(dir, ".."))
		for isRole(dir) {
			dir = path.Join(dir, "..")
			add(dir)
		}
		if !isNew || s.isPartner == nil {
			continue
		}
		entries, _ := s.config.Input.Tree.ReadDir(dir)
		for _, entry := range entries {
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

// related reads the paths, and returns the partners and the texts that mention one of the files, then those that mention
// these, and so on.
func (s *search) related(ctx context.Context, paths []string) (texts []neighbour) {
	isFirstRound := true
	for mentioned := s.names; len(mentioned) > 0 && ctx.Err() == nil; isFirstRound = false {
		var found []string
		paths = slices.DeleteFunc(paths, func(p string) bool {
			data, err := readRegular(s.config.Input.Tree, p, min(s.config.Input.MaxBytes, maxNeighbourBytes))
			if s.focus.classify(p, data); err != nil || s.focus.edsFiles[p] {
				return true
			}
			text := neighbour{FollowedFile: eds.FollowedFile{Name: p, Source: data}}
			text.isPartner = isFirstRound && s.isPartner != nil && s.isPartner(text.FollowedFile)
			if !text.isPartner && !mayReference(p, data) {
				return true
			}
			if !text.isPartner && !slices.ContainsFunc(mentioned, func(name string) bool { return mentionsFile(data, name) }) {
				return false
			}
			texts = append(texts, text)
			found = append(found, p)
			return true
		})
		mentioned = found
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
	referenced := referencedFiles(files)
	return slices.DeleteFunc(files, func(f *File) bool { return referenced[f] != nil })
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

// mentionsFile reports whether a text has the name of a file, or for a template that of its output.
func mentionsFile(text []byte, name string) bool {
	rendered, _ := placeholder.RenderedName(filepath.Base(name))
	return bytes.Contains(text, []byte(rendered)) || bytes.Contains(text, []byte(filepath.Base(name)))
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
