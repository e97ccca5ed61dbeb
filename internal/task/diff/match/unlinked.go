package match

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// UnlinkedPaths has the paths that a change keeps edsctl from following, although a proxy may still get their keys. Each needs
// review, and what it led to does not count as removed.
type UnlinkedPaths struct {
	Paths  map[PathUse]bool        // as the new side writes them
	keys   map[string][]side.Mount // to which they led, by old file
	Census KeyCensus               // says whether a key still exists
}

// PathUse is a path in a file of the new side.
type PathUse struct {
	File *workspace.File // the root that has the path
	Path string          // as it is written
}

// findUnlinked picks those of the newly missing paths whose key is ambiguous or still exists.
func (c *Comparison) findUnlinked() *UnlinkedPaths {
	t := &UnlinkedPaths{Paths: map[PathUse]bool{}, keys: map[string][]side.Mount{}, Census: c.newKeyCensus()}
	for _, p := range c.Files.Changed {
		if p = c.WithOrigin(p); CanValidate(p) && p.Old != nil && len(p.New.Embedded) > 0 {
			t.addPathsOf(c.Old, c.New, p)
		}
	}
	return t
}

func (t *UnlinkedPaths) addPathsOf(was, now *side.Index, p result.FilePair) {
	read := side.DecodedKeys(p.Old)
	for _, missing := range NewlyTolerated(was, now, p) {
		name := missing.Text
		if missing.Rule == side.RuleUnknownField || !now.Workspace.IsUnlinked(p.New, name) {
			continue
		}

		var followed []side.Mount
		if !was.Workspace.IsUnlinked(p.Old, name) {
			followed = read[path.Base(name)]
		}
		if !now.Workspace.IsAmbiguous(p.New, name) && !t.Census.KeepsAll(followed) {
			continue
		}

		t.Paths[PathUse{p.New, name}] = true
		for _, key := range followed {
			t.keys[key.File] = append(t.keys[key.File], key)
		}
	}
}

// LedTo reports whether a line of an old file is in the key of an unlinked path.
func (t *UnlinkedPaths) LedTo(file string, line int) bool {
	return slices.ContainsFunc(t.keys[file], func(m side.Mount) bool { return m.Covers(line) })
}
