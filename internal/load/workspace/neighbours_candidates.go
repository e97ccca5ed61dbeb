package workspace

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/gittree"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
)

// maxNeighbourBytes keeps the search from reading dumps and other large files that happen to lie nearby.
const maxNeighbourBytes = 8 << 20

// candidateList collects the files that a search reads.
type candidateList struct {
	*search
	paths    []string
	links    []string // the symbolic links in the directories of those
	notes    diag.Notes
	seen     map[string]bool          // by focus.entry
	tried    map[string]bool          // by name, which is faster
	listings map[string][]fs.DirEntry // by the name of the directory
}

// listCandidates lists the files near and above those of the search, and the files that git lists in their work trees.
func (s *search) listCandidates(ctx context.Context, inputs []string) *candidateList {
	l := &candidateList{search: s, seen: map[string]bool{}, tried: map[string]bool{}, listings: map[string][]fs.DirEntry{}}
	for _, name := range slices.Concat(inputs, s.names) {
		if !l.tried[name] {
			l.tried[name] = true
			l.seen[s.focus.entry(name)] = true
		}
	}

	visited, workTrees := map[string]bool{}, map[string]bool{}
	for _, name := range s.names {
		dir := path.Dir(name)
		if visited[dir] {
			continue
		}
		top := s.scope.WorkTree(name)
		workTrees[top] = true
		if top == "" || !s.unrelated[name] {
			visited[dir] = true
			l.addAround(dir)
		}
	}

	delete(workTrees, "")
	for _, top := range slices.Sorted(maps.Keys(workTrees)) {
		l.addWorkTree(ctx, top)
	}
	return l
}

// upwards returns a directory and those above it. It stops at the top of the work tree, and before a directory such as /tmp, in
// which anybody can have put a file.
func (s *search) upwards(dir string) []string {
	absolute := s.scope.Abs(dir)
	parent, err := os.Stat(filepath.Dir(absolute))
	if err != nil {
		return []string{dir}
	}

	isShared := parent.Mode()&fs.ModeSticky != 0 && parent.Mode()&0o002 != 0
	isTop := absolute == filepath.Dir(absolute) || s.scope.WorkTree(absolute) != s.scope.WorkTree(path.Join(dir, "file"))
	if isShared || isTop {
		return []string{dir}
	}
	return append([]string{dir}, s.upwards(path.Join(dir, ".."))...)
}

// homeOf returns the directory that a role directory counts as, and any other one itself.
func (s *search) homeOf(dir string) string {
	levels := len(roleParents(dir))
	if levels == 0 {
		return dir
	}
	dirs := s.upwards(dir)
	return dirs[min(levels, len(dirs)-1)]
}

// addAround adds the files of a directory and those above it. Names such as xds/ and endpoints/ only sort the files of one
// deployment, so it also goes into these.
func (l *candidateList) addAround(dir string) {
	dirs := l.upwards(dir)
	home := l.homeOf(dir)
	for _, entry := range l.list(home) {
		if entry.IsDir() && deployment.IsRoleDirectory(entry.Name()) {
			dirs = append(dirs, path.Join(home, entry.Name()))
		}
	}
	for _, dir := range dirs {
		for _, entry := range l.list(dir) {
			if entry.Name()[0] != '.' {
				l.add(path.Join(dir, entry.Name()))
			}
		}
	}
}

func (l *candidateList) addWorkTree(ctx context.Context, top string) {
	files, err := gittree.List(ctx, l.config.Input.Tree, top)
	if err != nil && !l.scope.IncludesProject() { // git is missing, or refuses the owner of the checkout
		files = l.walk(ctx, top)
	}

	cwd := l.scope.Abs(".")
	for _, name := range files {
		if relative, err := filepath.Rel(cwd, name); err == nil {
			name = relative
		}
		l.add(filepath.ToSlash(name))
	}
}

// walk returns the files that would be read if the user had named a directory.
func (l *candidateList) walk(ctx context.Context, dir string) []string {
	files, err := l.config.Find(ctx, []string{dir})
	if err != nil {
		l.notes.Add(diag.Notef("search-incomplete", "not all of the work tree was searched for a bootstrap: %v", err))
	}
	return grouping.Map(files, func(f *input.File) string { return f.Name })
}

func (l *candidateList) mayBeConfig(name string) bool {
	if hasConfigExtension(name) {
		return true
	}
	return l.readsTemplates && placeholder.MatchesSourceGlobs(name)
}

func (l *candidateList) add(name string) {
	if l.tried[name] {
		return
	}
	l.tried[name] = true
	if l.ignores(name) {
		return
	}

	if l.mayBeConfig(name) && !l.seen[l.focus.entry(name)] {
		l.seen[l.focus.entry(name)] = true
		l.paths = append(l.paths, name)
		l.list(path.Dir(name))
	} else if path.Ext(name) == "" { // it may be a link such as "current"
		l.list(path.Dir(name))
	}
}

// list returns the entries of a directory, or none if it cannot be read, and records its links.
func (l *candidateList) list(dir string) []fs.DirEntry {
	if _, isListed := l.listings[dir]; !isListed {
		l.listings[dir], _ = l.config.Input.Tree.ReadDir(dir)
		for _, entry := range l.listings[dir] {
			if entry.Type()&fs.ModeSymlink != 0 {
				l.links = append(l.links, path.Join(dir, entry.Name()))
			}
		}
	}
	return l.listings[dir]
}

func hasConfigExtension(name string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json", ".pb", ".pb_text", ".textproto", ".conf"}, path.Ext(name))
}
