package files

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

const codeRenamed = "bootstrap-renamed"

// renamesBootstrap reports whether a file from which Envoy starts gets another name. The pair has both versions.
func renamesBootstrap(p result.FilePair) bool {
	if path.Base(p.Old.Name) == path.Base(p.New.Name) || len(p.New.Embedded) > 0 {
		return false
	}
	return len(p.Old.Bootstraps()) > 0 && len(p.New.Bootstraps()) > 0
}

// compareLocations reports the xDS files that have moved, which the search for a referenced file may still find although
// Envoy would not.
func (c *Comparer) compareLocations(p result.FilePair) {
	if !c.BothWhole() || len(p.New.Followed) == 0 {
		return
	}
	absPath := checkout.AbsPaths()
	relative := func(s *side.Index, f *workspace.File) (names []string) {
		for _, name := range f.Followed {
			rel, isListed := s.Workspace.NameInScope(name)
			if !isListed {
				rel, _ = filepath.Rel(filepath.Dir(absPath(f.Name)), absPath(name)) // both are absolute
			}
			names = append(names, filepath.ToSlash(rel))
		}
		return names
	}
	before, after := relative(c.Old, p.Old), relative(c.New, p.New)
	remains := grouping.Set(after, path.Clean)
	gone := map[string]int{} // the first index in before, by base name
	for i, was := range slices.Backward(before) {
		if !remains[was] {
			gone[path.Base(was)] = i
		}
	}
	for j, now := range after {
		i, moved := gone[path.Base(now)]
		if name := p.New.Followed[j]; moved && !slices.Contains(before, now) && absPath(name) != absPath(p.Old.Followed[i]) {
			text := fmt.Sprintf("moved from %s, relative to %s, so the proxy may not find it", before[i], p.New.Name)
			c.Add(result.Uncompared{Field: result.ReasonMount, Text: text, File: name}.Review(name, p.Old.Followed[i], name))
		}
	}
}

// sharedFiles returns the xDS files that both versions of a file lead to.
func sharedFiles(p result.FilePair, isShared func(name string) bool) (names []string) {
	if len(p.New.Followed) == 0 { // as for most files, which then need no system call
		return nil
	}
	absPath := checkout.AbsPaths()
	before := grouping.Set(p.Old.Followed, absPath)
	for _, name := range p.New.Followed {
		if before[absPath(name)] && isShared(name) {
			names = append(names, name)
		}
	}
	return names
}
