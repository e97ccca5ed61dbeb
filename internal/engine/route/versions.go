package route

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file decides which of the routes to a cluster are certain to meet an assignment.

// Meeting divides the routes that may be deployed together with an assignment.
type Meeting struct {
	// Used are the routes that a proxy serves. Spare are those that no listener requests, if the input has all listeners and
	// one leads to the cluster.
	Used, Spare []Selection
	// Others go with other hosts.
	Others []Selection
	// Disputed names the subsets that only some versions of the routes select, if nothing says which goes with the assignment.
	// A version is a file of listeners, or of routes without one.
	Disputed map[string]bool
}

// Meet finds the routes that go with an assignment of the cluster.
func (all Selections) Meet(r *eds.Resource) (m Meeting) {
	if len(all.Routes) == 0 {
		return m
	}

	listeners := map[string]*deployment.Chain{} // by the name of the routes that they request
	fits := map[*deployment.Chain]deployment.Fit{}
	hasListener := false
	for _, chain := range grouping.Distinct(grouping.Map(all.Routes, Selection.Chain)) {
		fits[chain] = all.users[0].FitOf(chain.Parts, r)
		hasListener = hasListener || chain.Listener != nil
		if rds := chain.HTTP.GetRds(); rds != nil {
			listeners[rds.GetRouteConfigName()] = chain
		}
	}

	knowsListeners := hasListener && all.HasAllRoutes()
	isServed := func(c *deployment.Chain) bool {
		if c.Listener != nil {
			return true
		}
		base := listeners[c.Config.GetName()]
		if base == nil {
			return !knowsListeners
		}

		// The listener of a base also requests the routes of an overlay, which replace its own.
		isElsewhere := deployment.DirectoryOf(c.Parts[0].File) != deployment.DirectoryOf(base.Parts[0].File)
		return !base.FilterMayChooseSubset && (fits[base] < deployment.Certainly || isElsewhere)
	}

	for _, s := range all.Routes {
		switch {
		case fits[s.Chain()] == deployment.Never:
			m.Others = append(m.Others, s)
		case isServed(s.Chain()):
			m.Used = append(m.Used, s)
		default:
			m.Spare = append(m.Spare, s)
		}
	}
	m.Disputed = disputedSubsets(m.Used, fits)
	return m
}

// Unmet returns the flows that are not certain to meet the assignment.
func (m Meeting) Unmet() map[FlowID]bool {
	unmet := grouping.Set(m.Others, Selection.ID)
	for _, s := range m.Used {
		if slices.ContainsFunc(s.Subsets, func(subset Subset) bool { return m.Disputed[SubsetName(subset.Match)] }) {
			unmet[s.ID()] = true
		}
	}
	return unmet
}

// withoutOthers leaves out the routes that go with other hosts than an assignment's, unless no route would remain.
func (all Selections) withoutOthers(r *eds.Resource) Selections {
	if len(all.Routes) == 0 || !all.users[0].IsPairedByName(r) {
		return all
	}
	if others := all.Meet(r).Others; len(others) < len(all.Routes) {
		isOther := grouping.Set(others, Selection.Chain)
		all.Routes = slices.DeleteFunc(all.Routes, func(s Selection) bool { return isOther[s.Chain()] })
	}
	return all
}

func disputedSubsets(used []Selection, fits map[*deployment.Chain]deployment.Fit) map[string]bool {
	versions := grouping.By(used, func(s Selection) string { return s.chain.Parts[0].File })
	selectedBy := map[string]int{}
	for _, version := range versions {
		for name := range subsetNames(version) {
			selectedBy[name]++
		}
	}

	certain := subsetNames(slices.DeleteFunc(slices.Clone(used), func(s Selection) bool { return fits[s.Chain()] < deployment.Certainly }))
	disputed := map[string]bool{}
	for name, count := range selectedBy {
		if count < len(versions) && !certain[name] {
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
