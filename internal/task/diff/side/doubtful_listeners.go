package side

import (
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
)

// entryID identifies a resource in the report on its file.
type entryID struct {
	file, name string
	start      diag.Position
}

// DoubtAbout returns the finding for which Envoy rejects the listener at a place, or may do so. It returns nil if there is none.
func (s *Index) DoubtAbout(listener Place) *diag.Finding {
	content := s.Contents[listener.File]
	if content == nil || listener.Resource == nil {
		return nil
	}

	if s.doubts[content.root] == nil {
		s.doubts[content.root] = s.findDoubts(content.root)
	}
	entry := listener.Resource
	return s.doubts[content.root][entryID{entry.File, entry.Name, entry.Start()}]
}

func (s *Index) findDoubts(f *workspace.File) map[entryID]*diag.Finding {
	doubts := map[entryID]*diag.Finding{}
	for _, r := range s.Workspace.Check(f).Resources {
		cause := r.Subjects[diag.Envoy].Cause
		kind := r.Verdicts[diag.Envoy].Kind
		if cause != nil && (kind == diag.Rejected || kind == diag.Unknown && cause.MissingCluster != "") {
			doubts[entryID{r.File, r.Name, r.Start}] = cause
		}
	}
	return doubts
}
