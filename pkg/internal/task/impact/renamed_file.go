package impact

import (
	"fmt"
	"path"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// abandonedLoader returns the file outside the inputs that loaded an assignment, if the assignment's file was renamed and nothing
// loads it now. A named file can be a copy under any name, so only whole sides count.
func abandonedLoader(was, now *workspace.Assignment, isWhole bool) string {
	if !isWhole || was == nil || now == nil {
		return ""
	}

	isStillLoaded := now.Cluster != nil
	keepsName := path.Base(was.File) == path.Base(now.File)
	if isStillLoaded || keepsName {
		return ""
	}
	return was.ContextFile()
}

func (r *Result) reviewAbandoned(loader string, pair diff.Pair) {
	text := fmt.Sprintf("%s loaded %s, and nothing loads %s, which replaces it", loader, pair.Old.File, pair.New.File)
	change := diff.Change{Kind: kindFile, Field: reasonMissing, Text: text, Effect: diff.Computed, File: pair.New.File}
	r.Changes = append(r.Changes, change)
	r.addReason(newReason(reasonMissing, r.Name, change, text).forReview("Envoy still gets the file"))
}
