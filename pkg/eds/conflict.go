package eds

import (
	"bytes"

	"github.com/edsctl/edsctl/pkg/diag"
)

// nameConflict rewords the problems that the markers of a merge conflict cause. YAML can take a marker for a key or for a part
// of a value, so these are not only syntax errors.
func (r *reader) nameConflict() {
	conflict, found := findConflict(r.src)
	if !found {
		return
	}

	reword := func(problems []diag.Problem) {
		for i := range problems {
			p := &problems[i]
			isUnparsed := p.Rule == "syntax" || p.Rule == "yaml-document"
			if isUnparsed || overlap(p.Span, conflict) {
				p.Span, p.Message = conflict, "the file has an unresolved merge conflict"
				p.Hint = "keep one version of the lines between <<<<<<< and >>>>>>>, and delete the markers"
			}
		}
	}
	for _, res := range r.file.Resources {
		reword(res.Problems)
		reword(res.Around)
	}
}

// hasConflictedResources reports whether a text has both a merge conflict and one of Envoy's types.
func (r *reader) hasConflictedResources() bool {
	_, found := findConflict(r.src)
	return found && bytes.Contains(r.src, []byte("type.googleapis.com/envoy."))
}

// findConflict returns the place of the marker that opens the first merge conflict of a text.
func findConflict(src []byte) (at diag.Span, found bool) {
	const opening, closing = "<<<<<<<", ">>>>>>>"
	before, _, isClosed := bytes.Cut(src, []byte("\n"+closing))
	if !isClosed {
		return at, false
	}

	number := 0
	for line := range bytes.Lines(before) {
		number++
		if bytes.HasPrefix(line, []byte(opening)) {
			at.Start = diag.Position{Line: number, Column: 1}
			at.End = diag.Position{Line: number, Column: 1 + len(opening)}
			return at, true
		}
	}
	return at, false
}
