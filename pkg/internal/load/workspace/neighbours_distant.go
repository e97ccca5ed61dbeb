package workspace

import (
	"context"
	"path"
	"regexp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/read/checkout"
)

// These limits keep a command on one file fast in a large repository or a home directory.
const (
	maxDistantEntries = 10000 // that are listed
	maxDistantFiles   = 2000  // that are read
)

// likelyReferrer matches the paths that are read first if there are too many.
var likelyReferrer = regexp.MustCompile(`[Ee]nvoy|[Bb]ootstrap|cds|proxy`)

// addDistantReferrers adds the files of the project that reference a file which no neighbour references. A path may be relative
// to the top of the project, so the bootstrap can be anywhere in it.
func (s *search) addDistantReferrers(ctx context.Context, neighbours []*File, seen map[string]bool) []*File {
	if s.staysNear || s.scope.IncludesProject() {
		return neighbours
	}
	project := s.scope.Project()
	top := s.scope.Abs(project)
	wanted := map[string]bool{}
	for _, name := range s.names {
		if absolute := s.scope.Abs(name); checkout.Contains(top, absolute) {
			wanted[absolute] = true
		}
	}
	for _, f := range neighbours {
		for _, name := range f.Followed {
			delete(wanted, s.scope.Abs(name))
		}
	}
	if len(wanted) == 0 {
		return neighbours
	}
	s.isDistant = true
	files := s.parseRoots(s.related(s.candidates(ctx, s.distantPaths(project, seen))))
	files = slices.DeleteFunc(files, func(f *File) bool {
		return !slices.ContainsFunc(f.Followed, func(name string) bool { return wanted[s.scope.Abs(name)] })
	})
	return withoutReferenced(append(files, neighbours...))
}

// distantPaths lists the unseen files below a directory, within the limits.
func (s *search) distantPaths(top string, seen map[string]bool) []string {
	var likely, others []string
	queue := []string{top}
	for listed := 0; len(queue) > 0 && listed < maxDistantEntries; queue = queue[1:] {
		entries, _ := s.config.Input.Tree.ReadDir(queue[0])
		listed += len(entries)
		for _, name := range s.unseenFiles(queue[0], entries, seen) {
			if likelyReferrer.MatchString(name) {
				likely = append(likely, name)
			} else {
				others = append(others, name)
			}
		}
		for _, entry := range entries {
			if !entry.IsDir() || entry.Name()[0] == '.' {
				continue
			}
			if dir := path.Join(queue[0], entry.Name()); !s.isExcluded(dir) {
				queue = append(queue, dir)
			}
		}
	}
	paths := slices.Concat(likely, others)
	s.isIncomplete = len(queue) > 0 || len(paths) > maxDistantFiles
	return paths[:min(len(paths), maxDistantFiles)]
}

// LimitNotes says if the search may have missed the cluster of one of a file's assignments.
func (n Neighbourhood) LimitNotes(name string, resources []*eds.Resource) diag.Notes {
	if !n.IsIncomplete || !slices.ContainsFunc(resources, lacksCluster) {
		return nil
	}
	const text = "not checked: whether a bootstrap loads this file, because there are too many files to search; " +
		"if one does, validate that instead"
	return diag.Notes{{Code: "search-incomplete", File: name, Text: text}}
}
