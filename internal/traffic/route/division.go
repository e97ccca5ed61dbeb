package route

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Division is equal for requests that are divided alike among the subsets of a cluster.
type Division string

// DivisionOf returns the division of the requests to some targets in one cluster.
func DivisionOf(targets []simulate.Target) Division {
	return Division(newSelection(nil, ownRequests, grouping.Map(targets, subsetOf)).division)
}

// CommonDivision returns the division of all routes and mirrors to some clusters. It is empty if there are none, if they differ,
// or if they do not pass the same aggregate clusters.
func CommonDivision(clusters []Selections) Division {
	var senders []Selection
	for _, all := range clusters {
		senders = append(senders, all.reachableRoutes()...)
		senders = append(senders, all.allMirrors()...)
	}

	if len(slices.Compact(grouping.Map(senders, Selection.entryKey))) != 1 {
		return ""
	}
	return Division(senders[0].division)
}

// reachableRoutes returns how the cluster gets the requests of each route. Following fractions reads the whole virtual host, so
// that is done only if one leads to the cluster.
func (all Selections) reachableRoutes() []Selection {
	byPosition := func(a, b Selection) int { return cmp.Compare(a.index, b.index) } // routes to aggregates are listed last
	routes := withoutShadowed(slices.SortedStableFunc(slices.Values(all.Routes), byPosition))

	hasFraction := func(s Selection) bool { return s.route().GetMatch().GetRuntimeFraction() != nil }
	if slices.ContainsFunc(routes, hasFraction) {
		return all.arriving(routes)
	}
	return routes
}

func subsetOf(t simulate.Target) Subset {
	if t.MetadataMatch == nil { // it must equal the empty match of a route
		return Subset{map[string]any{}, t.Share}
	}
	return Subset{t.MetadataMatch, t.Share}
}
