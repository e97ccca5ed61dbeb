package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// reviewReplacements reports a new host that gets almost none of the traffic of one that leaves.
func (r *Result) reviewReplacements(groups []hostGroup) {
	if !slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Added }) {
		return
	}
	serving := servingInSubsets(groups)
	inSubset := func(address string) bool { return serving[address] }
	for _, g := range groups {
		if found := hostload.UnderusedReplacement(g.traffic.Before, g.traffic.After, inSubset); found != nil {
			message := "in " + subsetOf(theSubject, g.subset) + ", " + found.Describe()
			r.advise(reasonReplacement, r.changeOfHost(found.New.Address), message, "the new hosts have the weights and labels of the old ones")
			return
		}
	}
}

// servingInSubsets returns the addresses of the hosts that get requests in a subset afterwards.
func servingInSubsets(groups []hostGroup) map[string]bool {
	serving := map[string]bool{}
	for _, g := range groups {
		for _, e := range g.traffic.After.Endpoints {
			if g.subset != "" && e.Share > 0 {
				serving[e.Address] = true
			}
		}
	}
	return serving
}
