package files

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// dropUnrelatedNotes removes the notes that both sides have, unless they are about a changed or a missing file. A repository
// can have hundreds that say nothing about the change. For the same reason, only changed files get workspace.ConfigNotes.
func (c *Comparer) dropUnrelatedNotes() {
	var names []string
	for _, p := range c.Files.Changed {
		if p.New == nil || isUnreadFile(p.New) {
			continue
		}
		if p.Old == nil || !side.SameText(p.Old, p.New) {
			names = append(names, result.FileNames(p.New)...)
			c.Report.Notes = append(c.Report.Notes, workspace.ConfigNotes(p.New)...)
		}
	}

	itself := func(note diag.Note) diag.Note { return note }
	before := grouping.Set(c.Old.Notes, itself)
	after := grouping.Set(c.New.Notes, itself)
	var kept, unresolved diag.Notes
	for _, note := range c.Report.Notes {
		onBothSides := before[note] && after[note]
		switch {
		case !onBothSides, slices.Contains(names, note.File), note.Code == workspace.CodeEmptyRendering:
			kept = append(kept, note)
		case namesMissingFile(note) && !c.New.Unnamed[note.File]:
			unresolved = append(unresolved, note)
		}
	}
	c.Report.Notes = append(kept, abbreviateReferences(grouping.Distinct(unresolved))...)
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
	return append(notes[:phrase.Many], diag.Notef(result.CodeNotCompared, "%d more referenced files are missing", more))
}

// CodeUnread is the code of the notes that UnreadNotes returns.
const CodeUnread = "files-unread"

// UnreadNotes counts and names the changed files that were not read as configuration.
func UnreadNotes(names []string) diag.Notes {
	if len(names) == 0 {
		return nil
	}
	count := escape.Count(len(names), "other changed file")
	return diag.Notes{diag.Notef(CodeUnread, "%s, not read as proxy or mesh configuration: %s", count, phrase.List(names, phrase.Few))}
}
