package drift

import (
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

// dropPastRejections removes the rejections that the comparison shows to be history. Envoy only counts them, so a rejection
// stands until the proxy is known to hold what its source offers, or that is known to be valid.
func (s *snapshot) dropPastRejections() {
	var past []reasonKey
	for key, r := range s.found {
		isCounted := (r.Code == CodeRejected || r.Code == CodeFileUnparsable) && r.Detail == ""
		if !isCounted || s.stillRejecting[key.subject] {
			continue
		}
		switch differs := s.differsIn(key.subject); {
		case s.holdsServedVersion(key.subject), !differs && s.isConfirmed(key.subject):
			s.note(recovered, key.name)
		case differs && s.offersValid(key.subject):
			s.rejectedOther[key.subject] = true
		default:
			continue
		}
		past = append(past, key)
	}
	for _, key := range past {
		delete(s.found, key)
	}
}

// holdsServedVersion reports whether the last clusters or routes that the proxy accepted have the server's version.
func (s *snapshot) holdsServedVersion(of subject) bool {
	return of.kind != admindump.OfCluster && s.versions[of] != "" && s.versions[of] == s.offer.versions[of]
}

// differsIn reports whether something that comes through a subject's subscription differs.
func (s *snapshot) differsIn(through subject) bool {
	if through != allCDS {
		r := s.found.get(CodeDiffers, through)
		return r != nil && (through.kind != admindump.OfCluster || slices.ContainsFunc(r.Changes, Change.isOfEndpoints))
	}
	for key, r := range s.found {
		if key.code == CodeDiffers && s.subscriptionOf(key.subject, r.Changes) == allCDS {
			return true
		}
	}
	return false
}

// isConfirmed reports whether all of a subject was compared with a valid version.
func (s *snapshot) isConfirmed(of subject) bool {
	switch of.kind {
	case admindump.OfCluster:
		return s.current[of.name] && s.expected[of.name] != nil
	case admindump.OfRoutes:
		return s.expectedRoutes[of.name] != nil && !s.partlyCompared[of]
	}

	comparedAllClusters := s.hasAllClusters && len(s.names) == 0 && !s.partlyCompared[allCDS]
	return of == allCDS && comparedAllClusters
}

// offersValid reports whether the source has an update of a subject that the proxy cannot have rejected. Envoy rejects clusters
// for reasons that only it knows, such as a missing file, so those of a server remain suspect.
func (s *snapshot) offersValid(of subject) bool {
	if s.found.has(of, CodeNotReceived) { // every update so far was rejected
		return false
	}
	if of.kind == admindump.OfCluster {
		return s.current[of.name] && s.invalidSibling(of) == ""
	}
	return !s.offer.isServer && s.isConfirmed(of)
}
