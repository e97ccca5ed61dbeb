package match

import (
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/diag"
)

// SkippedNote says why some things are not compared. things is for the end of that sentence, and alone is for a list of all that
// was left out.
func SkippedNote(reason, things, alone string) diag.Note {
	note := diag.Notef(result.CodeNotCompared, "not compared, because "+reason+": %s", things)
	note.Skipped = alone
	return note
}

func skippedClusters(reason string, names []string) diag.Note {
	list := phrase.List(names, phrase.Many)
	return SkippedNote(reason, list, "some clusters ("+list+")")
}

// Skip notes that some things are not compared. Their names must be clear without the reason.
func (c *Comparison) Skip(reason, things string) {
	c.Report.Notes = append(c.Report.Notes, SkippedNote(reason, things, things))
}
