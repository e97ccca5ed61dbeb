package impact

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

const codeRenamed = "bootstrap-renamed"

// compareFiles finds what the decoded messages do not show: errors, text that was not evaluated, and referenced files.
func (c *fileComparer) compareFiles() error {
	var shared, renamed []string
	reported := map[string]bool{}
	for _, p := range c.files.roots {
		if p.Old == nil || p.New == nil {
			continue
		}
		shared = append(shared, sharedFiles(p, c.Shared)...)
		c.compareReferences(p, reported)
		c.compareLocations(p)
		if c.whole() && renamesBootstrap(p) {
			renamed = append(renamed, p.New.Name+" for "+path.Base(p.Old.Name))
		}
	}

	if c.OnlyRelatedNotes {
		c.dropUnrelatedNotes()
	}
	if slices.Sort(shared); len(shared) > 0 {
		c.note(codeNotCompared, "both sides refer to the same files, so no change in them can be shown: %s", phrase.List(slices.Compact(shared), phrase.Many))
	}
	if len(renamed) > 0 && !c.generated { // callers are not files
		c.note(codeRenamed, "whatever starts Envoy must use the new name of its bootstrap: %s", phrase.List(renamed, phrase.Many))
	}

	others := c.reviewCheckout(reported)
	compared, err := c.compareUnevaluated(reported)
	if err != nil {
		return err
	}
	others = c.reviewValues(others)
	c.accountForUnread(c.reviewVariables(c.unreadFiles(others)), compared)
	c.countFiles(compared)
	if err := c.compareMounts(); err != nil {
		return err
	}

	c.report.changed = c.files.changed
	for _, p := range c.files.changed {
		if canValidate(p) {
			c.checkNewVersion(c.withOrigin(p))
		}
		if p.Old != nil && p.New != nil {
			c.checkTemplateSyntax(p)
			c.reviewUnparsed(p)
		}
	}

	c.reviewBrokenSources()
	c.reviewLostResponses()
	c.reviewWarnings()
	c.reviewPlaceholders()
	for _, p := range c.files.changed {
		if c.whole() && !c.generated {
			c.reviewUnaccounted(p)
		}
	}
	return errors.Join(c.checkLostContent(), c.reviewEmptyBase())
}

// renamesBootstrap reports whether a file from which Envoy starts gets another name. The pair has both versions.
func renamesBootstrap(p filePair) bool {
	if path.Base(p.Old.Name) == path.Base(p.New.Name) || len(p.New.Embedded) > 0 {
		return false
	}
	return len(p.Old.Bootstraps()) > 0 && len(p.New.Bootstraps()) > 0
}

// compareLocations reports the xDS files that have moved, which the search for a referenced file may still find although
// Envoy would not.
func (c *fileComparer) compareLocations(p filePair) {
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
	remains := grouping.Set(after, path.Clean)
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
			c.add(uncompared{Field: kindMount, Text: text, File: name}.review(name, p.Old.Followed[i], name))
		}
	}
}

// dropUnrelatedNotes removes the notes that both sides have, unless they are about a changed or a missing file. A repository
// can have hundreds that say nothing about the change. For the same reason, only changed files get workspace.ConfigNotes.
func (c *fileComparer) dropUnrelatedNotes() {
	var names []string
	for _, p := range c.files.changed {
		if p.New == nil || isUnreadFile(p.New) {
			continue
		}
		if p.Old == nil || !sameText(p.Old, p.New) {
			names = append(names, namesOf(p.New)...)
			c.report.Notes = append(c.report.Notes, workspace.ConfigNotes(p.New)...)
		}
	}

	itself := func(note diag.Note) diag.Note { return note }
	before := grouping.Set(c.was.Notes, itself)
	after := grouping.Set(c.now.Notes, itself)
	var kept, unresolved diag.Notes
	for _, note := range c.report.Notes {
		onBothSides := before[note] && after[note]
		switch {
		case !onBothSides, slices.Contains(names, note.File), note.Code == workspace.CodeEmptyRendering:
			kept = append(kept, note)
		case namesMissingFile(note) && !c.now.Unnamed[note.File]:
			unresolved = append(unresolved, note)
		}
	}
	c.report.Notes = append(kept, abbreviateReferences(grouping.Distinct(unresolved))...)
}

// namesMissingFile reports whether a note says that a referenced file was not found, in which case it may have changed.
func namesMissingFile(note diag.Note) bool {
	return note.Code == "config-path-not-found" || note.Code == "eds-path-not-found"
}

func abbreviateReferences(notes diag.Notes) diag.Notes {
	more := len(notes) - phrase.Many
	if more < 2 {
		return notes
	}
	return append(notes[:phrase.Many], diag.Notef(codeNotCompared, "%d more referenced files are missing", more))
}

// isUnreadFile reports whether the loader took nothing from a file.
func isUnreadFile(f *workspace.File) bool {
	return f.Skipped && len(f.Configs) == 0
}

// isConfiguration reports whether a file was read as Envoy configuration.
func isConfiguration(f *workspace.File) bool {
	return (!f.Skipped || len(f.Configs) > 0) && !f.Unevaluated()
}

// canValidate reports whether the new file of a pair is configuration, or a changed template of which both versions were
// read apart from their placeholders.
func canValidate(p filePair) bool {
	if p.New == nil {
		return false
	}
	if !p.New.Unevaluated() {
		return isConfiguration(p.New)
	}

	bothRead := p.Old != nil && len(p.Old.Configs) > 0 && len(p.New.Configs) > 0
	return bothRead && !sameText(p.Old, p.New)
}

func sameText(a, b *workspace.File) bool {
	return bytes.Equal(a.Data, b.Data) && path.Ext(a.Name) == path.Ext(b.Name) &&
		slices.EqualFunc(a.FollowedDocs, b.FollowedDocs, func(x, y eds.FollowedFile) bool { return bytes.Equal(x.Source, y.Source) })
}

// sharedFiles returns the xDS files that both versions of a file lead to.
func sharedFiles(p filePair, isShared func(name string) bool) (names []string) {
	before := grouping.Set(p.Old.Followed, workspace.AbsPath)
	for _, name := range p.New.Followed {
		if before[workspace.AbsPath(name)] && isShared(name) {
			names = append(names, name)
		}
	}
	return names
}

// sameFile reports whether both sides have a file with the same text.
func sameFile(was, now *side, p filePair) bool {
	if p.Old == nil || p.New == nil {
		return false
	}

	bothSkipped := p.Old.Skipped && p.New.Skipped
	knownUnchanged := p.Old.Name == p.New.Name && (p.Old.Unchanged || p.New.Unchanged)
	if bothSkipped && knownUnchanged { // most files of a repository
		return true
	}

	before, oldErr := was.text(p.Old)
	after, err := now.text(p.New)
	return oldErr == nil && err == nil && bytes.Equal(before, after)
}
