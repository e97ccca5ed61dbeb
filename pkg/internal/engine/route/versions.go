package route

import (
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// This file decides which of the routes to a cluster are certain to meet an assignment.

// SeparateSpare sets apart the routes that no listener requests, if the input has all listeners and one leads to the cluster.
func (all Selections) SeparateSpare() (used, spare []Selection) {
	for _, selection := range all.Routes {
		if selection.chain.Listener != nil {
			used = append(used, selection)
		} else {
			spare = append(spare, selection)
		}
	}
	if len(used) == 0 || !all.HasAllRoutes() {
		return all.Routes, nil
	}
	return used, spare
}

// DisputedSubsets names the subsets that only some versions of the routes select, if the cluster has other assignments than r.
// Nothing then says which version goes with r. A version is a file of listeners, or of routes without one. d may be nil.
func (all Selections) DisputedSubsets(d *deployment.Deployment, r *eds.Resource) map[string]bool {
	if !d.HasRivals(r) || r.Cluster.FromFlag {
		return nil
	}

	used, _ := all.SeparateSpare()
	versions := grouping.By(used, func(s Selection) string { return s.chain.Parts[0].File })
	selectedBy := map[string]int{}
	for _, version := range versions {
		for name := range subsetNames(version) {
			selectedBy[name]++
		}
	}

	disputed := map[string]bool{}
	for name, count := range selectedBy {
		if count < len(versions) {
			disputed[name] = true
		}
	}
	return disputed
}

func subsetNames(selections []Selection) map[string]bool {
	names := map[string]bool{}
	for _, selection := range selections {
		for _, subset := range selection.Subsets {
			names[SubsetName(subset.Match)] = true
		}
	}
	return names
}
