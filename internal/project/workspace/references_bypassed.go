package workspace

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/pkg/diag"
)

// bypassedFileNotes names the files beside a bootstrap that were not followed, because an absolute path leads to one of the same
// name elsewhere. That happens in a release that is not live yet, and on a machine that has its own /etc/envoy.
func (w *Workspace) bypassedFileNotes(from string, followed []string) (notes diag.Notes) {
	for _, name := range followed {
		beside := path.Join(path.Dir(from), path.Base(name))
		if !path.IsAbs(name) || from == input.Stdin || beside == name {
			continue
		}
		own, err := w.config.Input.Tree.RealPath(beside)
		if err != nil || beside == path.Clean(from) || slices.Contains(followed, beside) {
			continue
		}
		if loaded := checkout.RealPath(name); !checkout.Contains(path.Dir(own), loaded) {
			note := diag.Notef("file-bypassed", "it loads %s, so it was not checked with %s", name, beside)
			note.File = from
			notes.Add(note)
		}
	}
	return notes
}
