package drift

import (
	"errors"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

var errFileMissing = errors.New("the reference lacks a file that the proxy reads")

// missingFile is an EDS or CDS file that a reference names, but that could not be read.
type missingFile struct {
	diag.Problem
	bootstrap *eds.Bootstrap // may be nil
	cluster   string         // empty for a CDS file
}

func missingFilesOf(f *workspace.File) (missing []missingFile) {
	for _, r := range f.Used() {
		for _, p := range r.Problems {
			if p.Rule == "eds-path-not-found" {
				missing = append(missing, missingFile{p, r.Bootstrap, r.ClusterName()})
			}
		}
	}

	for _, c := range f.Configs {
		for _, p := range c.Entry.Problems {
			if p.Rule == "config-path-not-found" && strings.Contains(p.Path.String(), ".cds_config.") {
				missing = append(missing, missingFile{p, c.Entry.Bootstrap, ""})
			}
		}
	}
	return missing
}

// warnOfMissingFiles warns of the files whose content no other input has supplied. own is nil if the proxy's bootstrap is not known.
func (s *snapshot) warnOfMissingFiles(files []missingFile, own *bootstrapFile) {
	for _, f := range files {
		isOfOtherProxy := own != nil && f.bootstrap != nil && f.bootstrap != own.Bootstrap
		if isOfOtherProxy {
			continue
		}

		leavesGap, isNeeded := s.lacks(f)
		warning := f.Message + "; " + f.Hint
		if leavesGap && !slices.Contains(s.missingFiles, warning) {
			s.missingFiles = append(s.missingFiles, warning)
		}
		s.needsMissingFile = s.needsMissingFile || isNeeded
	}
}

// lacks reports whether a file leaves a gap in the comparison, and whether the proxy is known to read the endpoints in that gap
// through a file.
func (s *snapshot) lacks(f missingFile) (leavesGap, isNeeded bool) {
	isUncompared := func(c *cluster) bool {
		return c != nil && s.selects(c.name, c.service) && s.expected[c.name] == nil
	}
	if f.cluster != "" {
		c := s.clusters[f.cluster]
		return isUncompared(c), isUncompared(c) && c.kind == kindFileEDS
	}

	if s.hasAllClusters {
		return false, false
	}
	for _, c := range s.clusters {
		if c.viaCDS && isUncompared(c) {
			return true, s.cds.IsFile()
		}
	}
	return s.cds.IsFile() && len(s.names) == 0, false // the file may have further clusters
}
