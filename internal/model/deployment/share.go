package deployment

import (
	"cmp"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// sharing is a cluster that could get an assignment which has been paired with an equal cluster.
type sharing struct {
	cluster, assignment *eds.Resource
	original            *eds.Resource // the assignment with that other cluster
}

func sharingsOf(assignment, original *eds.Resource, clusters []*eds.Resource) (sharings []sharing) {
	for _, c := range clusters {
		if c != original.NamedBy && c.ClusterName() == original.ClusterName() && areEquivalent(c, original.NamedBy) {
			sharings = append(sharings, sharing{c, assignment, original})
		}
	}
	return sharings
}

// share gives hosts to the clusters that have none of their own. Those clusters stay in their files, to be validated there.
func (s *Set) share(sharings []sharing) {
	for _, ofCluster := range grouping.By(sharings, func(x sharing) *eds.Resource { return x.cluster }) {
		switch first := ofCluster[0]; {
		case s.HasHosts(first.cluster):
		case len(ofCluster) > 1:
			s.ambiguous[first.cluster] = true
		default:
			shared := attachCluster(first.assignment, first.cluster)
			s.paired[first.cluster] = shared
			s.originals[shared] = first.original
		}
	}
}

// shareUnlabelled shares the assignments of a file such as eds.yaml with the equal clusters among its folder's inputs. Its name
// fits envoy.yaml best, but says nothing against edge.yaml.
func (s *Set) shareUnlabelled(assignments, clusters []*eds.Resource) {
	waiting := index[*eds.Resource]{}
	for _, c := range clusters {
		if !s.HasHosts(c) && !s.inputs.Neighbours[c.File] && !c.Reported() {
			waiting.add(c.Name, s.locationOf(c), c)
		}
	}
	if len(waiting) == 0 {
		return
	}

	var sharings []sharing
	for _, a := range assignments {
		at := s.locationOf(a)
		if at.label != "" {
			continue
		}

		var proxies []*eds.Resource
		for _, c := range waiting.within(a.Name, at, area{sameDirectory, nil, at.dir}) {
			if environment := TestEnvironmentOf(c.value.File); environment == "" || environment == TestEnvironmentOf(a.File) {
				proxies = append(proxies, c.value)
			}
		}
		for _, original := range s.replaced[a] {
			if isPairedByFileName := original.NamedBy != nil && original.NamedBy.File != a.File; isPairedByFileName {
				sharings = append(sharings, sharingsOf(a, original, proxies)...)
			}
		}
	}
	s.share(sharings)
}

// HasHosts reports whether pairing has found any assignment for a cluster.
func (s *Set) HasHosts(cluster *eds.Resource) bool {
	return s.paired[cluster] != nil || s.ambiguous[cluster]
}

// HostsOf returns the only assignment that pairing has found for a cluster, or nil.
func (s *Set) HostsOf(cluster *eds.Resource) *eds.Resource { return s.paired[cluster] }

// SharesAssignment reports whether a cluster has an assignment, which Resources returns with an equal cluster.
func (s *Set) SharesAssignment(cluster *eds.Resource) bool {
	return s.originals[s.paired[cluster]] != nil
}

// HaveSameAssignment reports whether two clusters share an assignment.
func (s *Set) HaveSameAssignment(a, b *eds.Resource) bool {
	return s.paired[a] != nil && s.originalOf(s.paired[a]) == s.originalOf(s.paired[b])
}

// originalOf returns the same resource for all clusters that share an assignment.
func (s *Set) originalOf(r *eds.Resource) *eds.Resource { return cmp.Or(s.originals[r], r) }
