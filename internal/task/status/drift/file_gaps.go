package drift

import (
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/model/xdsfile"
)

var errFileMissing = errors.New("the reference lacks a file that the proxy reads")

// fileGap is a named file that a proxy could not be compared with.
type fileGap struct {
	warning   string
	isMissing bool
	err       error // set if the proxy cannot count as in sync
}

// addFileGaps accounts for the named files that the comparison has left out. read is the result of filesReadBy.
func (s *snapshot) addFileGaps(named []namedFile, read map[subject]namedFile) {
	for _, f := range named {
		var gap *fileGap
		switch {
		case !s.asksAbout(f):
		case f.IsMissing():
			gap = s.gapOfMissing(f)
		case read[f.subject()] != f, f.isComparable(s):
		case f.IsBroken(), f.Problem != nil && f.isDeployed():
			s.blameFile(f)
			gap = &fileGap{warning: fmt.Sprintf("%s cannot be loaded: %s", f, f.Problem.Message), err: fmt.Errorf("%s cannot be loaded", f)}
		default:
			gap = s.gapOfPlaceholder(f)
		}

		if gap != nil {
			s.fileGaps = append(s.fileGaps, *gap)
		}
	}
}

// asksAbout reports whether a file can concern the selected clusters.
func (s *snapshot) asksAbout(f namedFile) bool {
	if f.Kind == xdsfile.EDS {
		c := s.clusters[f.For]
		return c != nil && s.selects(c.name, c.service)
	}
	return f.Kind == xdsfile.CDS || len(s.names) == 0
}

// gapOfMissing returns nil if another input has supplied the content of a missing file.
func (s *snapshot) gapOfMissing(f namedFile) *fileGap {
	if s.hasCompared(f) {
		return nil
	}

	hidesEndpoints := f.Kind == xdsfile.EDS || f.Kind == xdsfile.CDS && s.hasUncomparedCDSCluster()
	readsFile := s.watchedFile(f.subject()) != ""
	hidesOthers := readsFile && len(s.names) == 0
	if !hidesEndpoints && !hidesOthers {
		return nil
	}

	gap := &fileGap{warning: f.Problem.Message + "; " + f.Problem.Hint, isMissing: true}
	if hidesEndpoints && readsFile && s.requiresFiles {
		gap.err = errFileMissing
	}
	return gap
}

// hasCompared reports whether any input has said what the proxy should have from the subscription of a file.
func (s *snapshot) hasCompared(f namedFile) bool {
	switch f.Kind {
	case xdsfile.EDS:
		return s.expected[f.For] != nil
	case xdsfile.RDS:
		return s.expectedRoutes[f.For] != nil
	}
	return s.offer.files[f.subject()] != ""
}

func (s *snapshot) hasUncomparedCDSCluster() bool {
	for _, c := range s.clusters {
		if c.viaCDS && s.selects(c.name, c.service) && s.expected[c.name] == nil {
			return true
		}
	}
	return false
}

// gapOfPlaceholder is for a file that may be rendered or replaced at run time. It returns nil if nothing was left out.
func (s *snapshot) gapOfPlaceholder(f namedFile) *fileGap {
	why := "shares no name with the proxy"
	switch {
	case s.hasCompared(f) && s.offer.files[f.subject()] == f.File:
		return nil
	case f.Kind == xdsfile.LDS && !s.showsListeners:
		return nil
	case f.IsTemplate:
		why = "is a template"
	case len(f.Names) == 0 && len(f.heldNames(s)) == 0:
		return nil
	case len(f.Names) == 0:
		why = "names no resource"
	}

	gap := &fileGap{warning: fmt.Sprintf("%s was not compared, because it %s", f, why)}
	isRequired := len(s.names) > 0 || f.isDeployed()
	if f.Kind == xdsfile.EDS && isRequired {
		gap.err = fmt.Errorf("%s has no assignment for cluster %q", f, f.For)
	}
	return gap
}

// blameFile gives the rejections that the proxy has counted for a broken file their reason, so that they do not count as past.
func (s *snapshot) blameFile(f namedFile) {
	of := f.subject()
	if earlier := s.found.get(CodeRejectedEarlier, of); earlier != nil {
		s.found.remove(CodeRejectedEarlier, of)
		s.found.add(CodeRejected, of, earlier.Evidence...)
	}

	for _, code := range []Code{CodeRejected, CodeFileUnparsable} {
		s.found.get(code, of).blame(Rejection{f.Problem.Message, f.Problem.Rule})
	}
}

// fileError returns the first error of the gaps, or nil.
func fileError(gaps []fileGap) error {
	if i := slices.IndexFunc(gaps, func(gap fileGap) bool { return gap.err != nil }); i >= 0 {
		return gaps[i].err
	}
	return nil
}
