package applied

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Subjects returns the names under which a client reports on some clusters or assignments. They include the other name of each,
// and the members of an aggregate cluster.
func Subjects(names []string, resources []*eds.Resource) []string {
	subjects := slices.Clone(names)
	for _, r := range resources {
		if !slices.ContainsFunc(names, r.HasName) {
			continue
		}
		subjects = append(subjects, r.ClusterName())
		if !r.Reported() { // Envoy reports by cluster, and another cluster may be named like this assignment
			subjects = append(subjects, r.Name)
		}
		if r.IsAggregate() {
			subjects = append(subjects, policy.AggregateMembers(r.Cluster.Message)...)
		}
	}
	return subjects
}
