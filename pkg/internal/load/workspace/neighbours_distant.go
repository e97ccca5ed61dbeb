package workspace

import (
	"bytes"
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/read/checkout"
)

// These limits keep a command on one file fast in a large repository or a home directory.
const (
	maxDistantEntries = 10000 // that are listed
	maxDistantFiles   = 2000  // that are read
)

// isLikelyReferrer selects the paths that are read first if there are too many.
func isLikelyReferrer(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc([]string{"envoy", "bootstrap", "cds", "proxy"}, func(word string) bool { return strings.Contains(name, word) })
}

// distantPaths lists the unseen files beyond the neighbours, within the limits.
func (s *search) distantPaths(seen map[string]bool) (paths []string, isIncomplete bool) {
	inProject, isIncomplete := s.projectPaths(seen)
	var others []string
	for _, name := range slices.Concat(inProject, s.pathsAbove(s.namesOutsideGit(), seen)) {
		if isLikelyReferrer(name) {
			paths = append(paths, name)
		} else {
			others = append(others, name)
		}
	}
	paths = append(paths, others...)
	return paths[:min(len(paths), maxDistantFiles)], isIncomplete || len(paths) > maxDistantFiles
}

// projectPaths lists the unseen files of the project. A path may be relative to the top of the project, so a bootstrap that loads
// one of its files can be anywhere in it.
func (s *search) projectPaths(seen map[string]bool) (paths []string, isIncomplete bool) {
	if s.scope.IncludesProject() || !slices.ContainsFunc(s.names, s.inProjectTest()) {
		return nil, false
	}
	queue := []string{s.scope.Project()}
	for listed := 0; len(queue) > 0 && listed < maxDistantEntries; queue = queue[1:] {
		entries := s.list(queue[0])
		listed += len(entries)
		paths = append(paths, s.unseenFiles(queue[0], entries, seen)...)
		for _, entry := range entries {
			if !entry.IsDir() || entry.Name()[0] == '.' {
				continue
			}
			if dir := path.Join(queue[0], entry.Name()); !s.isExcluded(dir) {
				queue = append(queue, dir)
			}
		}
	}
	return paths, len(queue) > 0
}

// inProjectTest returns a test for whether a file belongs to the project.
func (s *search) inProjectTest() func(name string) bool {
	project := s.scope.Abs(s.scope.Project())
	return func(name string) bool { return checkout.Contains(project, s.scope.Abs(name)) }
}

func (s *search) namesOutsideGit() []string {
	isInProject := s.inProjectTest()
	return slices.DeleteFunc(slices.Clone(s.names), func(name string) bool { return isInProject(name) && s.scope.InRepository(name) })
}

// pathsAbove lists the unseen files in the directories above some files, up to the top of any work tree that they are in. A path is
// looked up below its bootstrap, so those are the likeliest places for one.
func (s *search) pathsAbove(names []string, seen map[string]bool) (paths []string) {
	visited := map[string]bool{}
	for _, name := range names {
		dir := path.Dir(name)
		for absolute := s.scope.Abs(dir); !visited[absolute]; absolute = filepath.Dir(absolute) { // the root is its own parent
			visited[absolute] = true
			paths = append(paths, s.unseenFiles(dir, s.list(dir), seen)...)
			if s.scope.InRepository(name) && !s.scope.InRepository(absolute) {
				break
			}
			dir = path.Join(dir, "..")
		}
	}
	return paths
}

// addDistantReferrers adds the files among some paths that lead to a file of the search, also through one of its neighbours.
func (s *search) addDistantReferrers(ctx context.Context, neighbours []*File, paths []string) []*File {
	if len(paths) == 0 {
		return neighbours
	}
	wanted := map[string]bool{}
	for _, name := range s.names {
		wanted[s.scope.Abs(name)] = true
	}
	leadsThere := func(f *File) bool {
		return slices.ContainsFunc(f.Followed, func(name string) bool { return wanted[s.scope.Abs(name)] })
	}
	names := slices.Clone(s.names)
	for _, f := range neighbours {
		if !leadsThere(f) {
			continue
		}
		names = append(names, f.Followed...)
		if len(f.Bootstraps()) == 0 {
			names = append(names, f.Name)
		}
	}
	s.isDistant = true
	s.isPartner = nil // a name alone pairs only with a neighbour
	files := s.parseRoots(s.related(names, s.candidates(ctx, paths)))
	files = slices.DeleteFunc(files, func(f *File) bool { return !leadsThere(f) })
	return withoutReferenced(slices.Concat(neighbours, files))
}

// meansOthersThan returns a test for whether each mention in a distant text is the path of another file than the named ones.
// That saves parsing every deployment of a repository in which each has an eds.yaml.
func (s *search) meansOthersThan(names []string, mentions func([]byte) bool) func(eds.FollowedFile) bool {
	isSplit := func(name string) bool { return strings.ContainsFunc(path.Base(name), isSeparator) }
	if !s.isDistant || slices.ContainsFunc(names, isSplit) {
		return func(eds.FollowedFile) bool { return false }
	}
	named := map[string]bool{}
	for _, name := range names {
		named[s.scope.Abs(name)] = true
	}
	isOther := func(from, word string) bool {
		_, places := s.placesOf(from, word)
		for place := range places {
			spelled := s.focus.spell(place)
			if _, err := s.config.Input.Tree.Stat(spelled); err == nil {
				return !named[s.scope.Abs(spelled)]
			}
		}
		return false
	}
	return func(text eds.FollowedFile) bool {
		for word := range bytes.FieldsFuncSeq(text.Source, isSeparator) {
			if mentions(word) && !isOther(text.Name, string(word)) {
				return false
			}
		}
		return true
	}
}

// LimitNotes says if the search may have missed a bootstrap that loads some files.
func (n Neighbourhood) LimitNotes(names ...string) diag.Notes {
	if !n.IsIncomplete {
		return nil
	}
	text := "not checked: whether a bootstrap in another directory loads " + phrase.List(names, phrase.Few) +
		", because there are too many files to search; if one does, validate that bootstrap"
	return diag.Notes{{Code: "search-incomplete", Text: text}}
}
