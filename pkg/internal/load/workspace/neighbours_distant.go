package workspace

import (
	"context"
	"path"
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

// addDistantReferrers adds the files below the working directory that reference a file which no neighbour references. A path
// may be relative to the working directory, so the bootstrap can be anywhere in it.
func (s *search) addDistantReferrers(ctx context.Context, neighbours []*File, seen map[string]bool) []*File {
	if s.config.Root != "" || s.scope.IncludesWorkingDirectory() {
		return neighbours
	}
	cwd := AbsPath(".")
	wanted := map[string]bool{}
	for _, name := range s.names {
		if absolute := s.focus.absPath(name); checkout.Contains(cwd, absolute) {
			wanted[absolute] = true
		}
	}
	for _, f := range neighbours {
		for _, name := range f.Followed {
			delete(wanted, s.focus.absPath(name))
		}
	}
	if len(wanted) == 0 {
		return neighbours
	}
	files := s.parseRoots(s.related(s.candidates(ctx, s.distantPaths(seen))))
	files = slices.DeleteFunc(files, func(f *File) bool {
		return !slices.ContainsFunc(f.Followed, func(name string) bool { return wanted[s.focus.absPath(name)] })
	})
	return withoutReferenced(append(files, neighbours...))
}

// distantPaths lists the unseen files below the working directory, those nearest to it first.
func (s *search) distantPaths(seen map[string]bool) (paths []string) {
	listed := 0
	for queue := []string{"."}; len(queue) > 0; queue = queue[1:] {
		if listed > maxDistantEntries || len(paths) > maxDistantFiles {
			s.isIncomplete = true
			break
		}
		entries, _ := s.config.Input.Tree.ReadDir(queue[0])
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
	if len(paths) > maxDistantFiles {
		s.isIncomplete = true
		return paths[:maxDistantFiles]
	}
	return paths
}

// noteIncompleteSearch says that a bootstrap may have been missed, at the first file that Envoy could not load through one.
func noteIncompleteSearch(files []*File) {
	isAtRisk := func(r *eds.Resource) bool { return lacksCluster(r) && r.Shape != eds.ShapeResponse }
	for _, f := range files {
		if f.view == nil && slices.ContainsFunc(f.Resources, isAtRisk) {
			text := "not checked: whether a bootstrap loads " + f.Name + " by path, which needs a DiscoveryResponse; " +
				"the current directory is too large to search, so name the bootstrap if there is one"
			f.notes = append(f.notes, diag.Note{Code: "search-incomplete", File: f.Name, Text: text})
			return
		}
	}
}
