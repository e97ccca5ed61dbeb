package connect

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
)

// NotesAbout prints notes, each after the argument that it is about unless that is empty. Routine ones need -v.
func (r *Remarks) NotesAbout(arg string, notes diag.Notes) {
	verbose, _ := r.Cmd.Flags().GetCount("verbose") // r.verbose is set only where -v also logs requests
	for _, note := range notes {
		if note.Routine && verbose == 0 {
			continue
		}
		note.File = arg
		r.Note(note.Format(flagset.AdviceFor(r.Cmd)))
	}
}
