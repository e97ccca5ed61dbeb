package connect

import (
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/diag"
)

// NotesAbout prints notes, each after the argument that it is about unless that is empty. Routine ones need -v.
func (r *Remarks) NotesAbout(arg string, notes diag.Notes) {
	for _, note := range notes {
		if note.Routine && !r.showsRoutine() {
			continue
		}
		note.File = arg
		answer, further := phrase.Facts(note.Format(flagset.AdviceFor(r.Cmd)))
		r.Facts(answer, further...)
	}
}

// showsRoutine reports whether -v is given, or --show-all in a command without -v.
func (r *Remarks) showsRoutine() bool {
	if verbose, err := r.Cmd.Flags().GetCount("verbose"); err == nil { // r.Verbose is set only where -v also logs requests
		return verbose > 0
	}
	showAll, _ := r.Cmd.Flags().GetBool("show-all") // false for commands without the flag
	return showAll
}
