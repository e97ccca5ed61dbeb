package eds

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// UndecodedValues returns the problems of values that could not be decoded, in the assignment and in the load balancing
// settings of its cluster. The messages hold zero values in their place.
func (r *Resource) UndecodedValues() []diag.Problem {
	var problems []diag.Problem
	if r.Unreadable {
		problems = slices.Clone(r.Problems)
	}
	if r.Cluster != nil && r.Cluster.Unreadable {
		for _, p := range r.Cluster.Problems {
			if len(p.Path) > 0 && (strings.Contains(p.Path[0].Name, "lb_") || p.Path[0].Name == "load_balancing_policy") {
				problems = append(problems, p)
			}
		}
	}
	return slices.DeleteFunc(problems, func(p diag.Problem) bool {
		return len(p.Path) == 0 || p.Rule != "value-type" && p.Rule != "yaml-scalar-type"
	})
}
