package impact

import (
	"fmt"
	"path"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// unlinkedPaths has the paths that a change keeps edsctl from following, although a proxy may still get their keys. Each needs
// review, and what it led to does not count as removed.
type unlinkedPaths struct {
	paths  map[pathUse]bool
	keys   map[string][]mount // to which they led, by old file
	census keyCensus
}

// pathUse is a path in a file of the new side.
type pathUse struct {
	file *workspace.File
	path string
}

// findUnlinked picks those of the newly missing paths whose key is ambiguous or still exists.
func (c *comparison) findUnlinked() *unlinkedPaths {
	t := &unlinkedPaths{paths: map[pathUse]bool{}, keys: map[string][]mount{}, census: c.newKeyCensus()}
	for _, p := range c.files.changed {
		if p = c.withOrigin(p); canValidate(p) && p.Old != nil && len(p.New.Embedded) > 0 {
			t.addPathsOf(c.was, c.now, p)
		}
	}
	return t
}

func (t *unlinkedPaths) addPathsOf(was, now *side, p filePair) {
	read := readKeys(p.Old)
	for _, missing := range newlyTolerated(was, now, p) {
		name := missing.text
		if missing.Rule == ruleUnknownField || !now.Workspace.IsUnlinked(p.New, name) {
			continue
		}

		var followed []mount
		if !was.Workspace.IsUnlinked(p.Old, name) {
			followed = read[path.Base(name)]
		}
		if !now.Workspace.IsAmbiguous(p.New, name) && !t.census.keepsAll(followed) {
			continue
		}

		t.paths[pathUse{p.New, name}] = true
		for _, key := range followed {
			t.keys[key.file] = append(t.keys[key.file], key)
		}
	}
}

// ledTo reports whether a line of an old file is in the key of an unlinked path.
func (t *unlinkedPaths) ledTo(file string, line int) bool {
	return slices.ContainsFunc(t.keys[file], func(m mount) bool { return m.covers(line) })
}

// reviewUnlinked reports an unlinked path at the place of its finding.
func (c *fileComparer) reviewUnlinked(use pathUse, finding diag.Finding) {
	text, check := finding.Message, "the proxy gets the right one"
	if !c.now.Workspace.IsAmbiguous(use.file, use.path) {
		text = fmt.Sprintf("the path %q is no longer followed, although a manifest still has its key", use.path)
		check = "the proxy's pods still mount that key"
	}

	u := uncompared{Field: kindMount, Text: text, File: finding.File, Line: finding.Span.Start.Line}
	c.add(u.advisory(finding.File, text, check, ""))
}
