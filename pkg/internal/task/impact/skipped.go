package impact

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// skippedNote says why some things are not compared. things is for the end of that sentence, and alone is for a list of all that
// was left out.
func skippedNote(reason, things, alone string) diag.Note {
	note := diag.Notef(codeNotCompared, "not compared, because "+reason+": %s", things)
	note.Skipped = alone
	return note
}

func skippedClusters(reason string, names []string) diag.Note {
	list := phrase.List(names, phrase.Many)
	return skippedNote(reason, list, "some clusters ("+list+")")
}

// skip notes that some things are not compared, whose names are clear without the reason.
func (c *comparison) skip(reason, things string) {
	c.report.Notes = append(c.report.Notes, skippedNote(reason, things, things))
}
