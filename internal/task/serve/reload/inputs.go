package reload

import (
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
)

// newNotes returns the notes on some inputs that no earlier load has returned.
func (s *Source) newNotes(files []*workspace.File) diag.Notes {
	notes := workspace.ClientNotes(files...)
	hasRouting := func(f *workspace.File) bool { return len(f.Listeners())+len(f.RouteConfigs()) > 0 }
	if slices.ContainsFunc(files, hasRouting) {
		notes.Add(diag.Notef("routing-not-served", "the input's listeners and routes are not served; a gRPC client dials an assignment's name"))
	}
	return slices.DeleteFunc(notes, func(n diag.Note) bool { return !s.noted.Add(n) })
}
