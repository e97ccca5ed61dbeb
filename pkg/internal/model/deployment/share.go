package deployment

import (
	"cmp"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
)

// offer is an assignment for the entry of a cluster, which equals the cluster that the assignment is listed with.
type offer struct{ entry, assignment, listed *eds.Resource }

func offersToEquals(assignment, listed *eds.Resource, candidates []*eds.Resource) (offers []offer) {
	for _, c := range candidates {
		if c != listed.NamedBy && c.ClusterName() == listed.ClusterName() {
			offers = append(offers, offer{c, assignment, listed})
		}
	}
	return offers
}

// share gives hosts to the clusters that have none of their own. Their entries stay in their files, to be validated there.
func (s *Set) share(offers []offer) {
	for _, same := range grouping.By(offers, func(o offer) *eds.Resource { return o.entry }) {
		switch o := same[0]; {
		case s.paired[o.entry] != nil:
		case len(same) > 1:
			s.paired[o.entry] = o.entry
		default:
			joined := attachCluster(o.assignment, o.entry)
			s.paired[o.entry] = joined
			s.listed[joined] = o.listed
		}
	}
}

// SharesAssignment reports whether the entry of a cluster has an assignment, which is listed with an equal cluster.
func (s *Set) SharesAssignment(entry *eds.Resource) bool { return s.listed[s.paired[entry]] != nil }

// HaveSameAssignment reports whether the entries of two clusters share an assignment.
func (s *Set) HaveSameAssignment(a, b *eds.Resource) bool {
	return s.paired[a] != nil && s.asListed(s.paired[a]) == s.asListed(s.paired[b])
}

// asListed returns the same resource for all clusters that share an assignment.
func (s *Set) asListed(r *eds.Resource) *eds.Resource { return cmp.Or(s.listed[r], r) }
