package impact

import (
	"bytes"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

const codeRenamed = "bootstrap-renamed"

// compareFiles finds what the decoded messages do not show: errors, text that was not evaluated, and referenced files.
func (c *comparison) compareFiles() error {
	var changed []filePair
	var shared, renamed []string
	reported := map[string]bool{}
	for _, p := range c.files.roots {
		if p.Old == nil || p.New == nil {
			changed = append(changed, p)
			continue
		}
		shared = append(shared, c.sharedFiles(p)...)
		c.compareReferences(p, reported)
		c.compareLocations(p)
		if c.whole() && path.Base(p.Old.Name) != path.Base(p.New.Name) && len(p.New.Embedded) == 0 && len(p.Old.Bootstraps()) > 0 && len(p.New.Bootstraps()) > 0 {
			renamed = append(renamed, p.New.Name+" for "+path.Base(p.Old.Name))
		}
		if !isConfiguration(p.New) || !sameText(p.Old, p.New) {
			changed = append(changed, p)
		}
	}
	if c.OnlyRelatedNotes {
		c.dropUnrelatedNotes(changed)
	}
	if slices.Sort(shared); len(shared) > 0 {
		c.note(codeNotCompared, "both sides refer to the same files, so no change in them can be shown: %s", phrase.List(slices.Compact(shared), phrase.Many))
	}
	if len(renamed) > 0 {
		c.note(codeRenamed, "whatever starts Envoy must use the new name of its bootstrap: %s", phrase.List(renamed, phrase.Many))
	}
	others := c.reviewCheckout(reported)
	compared, err := c.compareUnevaluated(changed, reported)
	if err != nil {
		return err
	}
	others = c.reviewValues(others)
	c.accountForUnread(c.reviewVariables(c.unreadFiles(others, changed)), compared)
	c.countFiles(changed, compared)
	if err := c.compareMounts(); err != nil {
		return err
	}
	c.report.changed = changed
	for _, p := range changed {
		if p.New != nil && (isConfiguration(p.New) || isEditedTemplate(p)) {
			c.checkNewVersion(p)
		}
		c.checkTemplateSyntax(p)
		c.reviewUnparsed(p)
	}
	c.reviewWarnings(c.files.roots)
	c.reviewPlaceholders()
	for _, p := range changed {
		if c.whole() && !c.generated {
			c.reviewUnaccounted(p)
		}
	}
	return nil
}

// compareLocations reports the xDS files that have moved, which the search for a referenced file may still find although
// Envoy would not.
func (c *comparison) compareLocations(p filePair) {
	if !c.whole() {
		return
	}
	relative := func(f *workspace.File) (names []string) {
		for _, name := range f.Followed {
			rel, _ := filepath.Rel(filepath.Dir(workspace.AbsPath(f.Name)), workspace.AbsPath(name)) // both are absolute
			names = append(names, filepath.ToSlash(rel))
		}
		return names
	}
	before, after := relative(p.Old), relative(p.New)
	remains := map[string]bool{}
	for _, now := range after {
		remains[now] = true
	}
	gone := map[string]int{} // the first index in before, by base name
	for i, was := range slices.Backward(before) {
		if !remains[was] {
			gone[path.Base(was)] = i
		}
	}
	for j, now := range after {
		i, moved := gone[path.Base(now)]
		if name := p.New.Followed[j]; moved && !slices.Contains(before, now) && workspace.AbsPath(name) != workspace.AbsPath(p.Old.Followed[i]) {
			text := fmt.Sprintf("moved from %s, relative to %s; the proxy may not find it", before[i], p.New.Name)
			c.add(newResult(name, p.Old.Followed[i], name, diff.Change{Kind: kindFile, Field: kindMount, Text: text, Effect: diff.NotComputed, File: name}))
		}
	}
}

// dropUnrelatedNotes removes the notes that both sides have, unless they are about a file that changed. A repository can have
// hundreds that say nothing about the change. For the same reason, only changed files get workspace.ConfigNotes.
func (c *comparison) dropUnrelatedNotes(changed []filePair) {
	var names []string
	for _, p := range changed {
		if p.New != nil && (!p.New.Skipped || len(p.New.Configs) > 0) && (p.Old == nil || !sameText(p.Old, p.New)) {
			names = append(append(names, p.New.Name), p.New.Followed...)
			c.report.Notes = append(c.report.Notes, workspace.ConfigNotes(p.New)...)
		}
	}
	sides := map[diag.Note]int{}
	for bit, notes := range []diag.Notes{c.was.Notes, c.now.Notes} {
		for _, note := range notes {
			sides[note] |= 1 << bit
		}
	}
	c.report.Notes = slices.DeleteFunc(c.report.Notes, func(note diag.Note) bool {
		return sides[note] == 0b11 && !slices.Contains(names, note.File) && note.Code != workspace.CodeEmptyRendering
	})
}

// isConfiguration reports whether a file was read as Envoy configuration.
func isConfiguration(f *workspace.File) bool {
	return (!f.Skipped || len(f.Configs) > 0) && !f.Unevaluated()
}

// isEditedTemplate reports whether a file with placeholders has changed, and both versions were read apart from those.
func isEditedTemplate(p filePair) bool {
	return p.Old != nil && p.New.Unevaluated() && len(p.Old.Configs) > 0 && len(p.New.Configs) > 0 && !sameText(p.Old, p.New)
}

func sameText(a, b *workspace.File) bool {
	return bytes.Equal(a.Data, b.Data) && path.Ext(a.Name) == path.Ext(b.Name) &&
		slices.EqualFunc(a.FollowedDocs, b.FollowedDocs, func(x, y eds.FollowedFile) bool { return bytes.Equal(x.Source, y.Source) })
}

// sharedFiles returns the xDS files that both versions of a file lead to.
func (c *comparison) sharedFiles(p filePair) (names []string) {
	before := map[string]bool{}
	for _, name := range p.Old.Followed {
		before[workspace.AbsPath(name)] = true
	}
	for _, name := range p.New.Followed {
		if before[workspace.AbsPath(name)] && c.Shared(name) {
			names = append(names, name)
		}
	}
	return names
}
