package rewrite

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const (
	ruleWeightMissing = "locality-weight-missing"
	ruleWeightIgnored = "locality-weight-ignored"
)

// coversChangedWeight reports whether a finding says that the cluster ignores a locality weight that the edit has changed.
func coversChangedWeight(x diag.Finding, before, after *eds.File) bool {
	return x.Rule == ruleWeightIgnored && changesLocalityWeight(x.Resource, before, after)
}

// ignoredEqualWeights warns of ignored locality weights that the edit makes equal. The rule reports only weights that differ, so
// the original's findings tell which are ignored.
func (f *File) ignoredEqualWeights(after *eds.File, reported []diag.Finding) (warnings []diag.Finding) {
	hasCluster := func(r *eds.Resource) bool { return r.Cluster != nil }
	ruleApplies := f.Profile.Validation.Cluster != nil || slices.ContainsFunc(slices.Concat(f.Resources, after.Resources), hasCluster)
	if !ruleApplies || slices.Equal(allLocalityWeights(f.File.File), allLocalityWeights(after)) { // this spares a validation
		return nil
	}

	for _, x := range f.originalReport().Findings {
		isSame := func(other diag.Finding) bool { return other.Rule == x.Rule && other.Resource == x.Resource }
		if x.Severity != diag.Warning || slices.ContainsFunc(reported, isSame) || !coversChangedWeight(x, f.File.File, after) {
			continue
		}
		x.Span = diag.Span{} // the lines may have moved
		x.Message = "the new locality weights of " + x.Resource + " have no effect, because the policy is not locality-weighted"
		warnings = append(warnings, x)
	}
	return warnings
}

func allLocalityWeights(f *eds.File) (weights []uint32) {
	for _, r := range f.Resources {
		for _, g := range r.Assignment.GetEndpoints() {
			if w := g.GetLoadBalancingWeight(); w != nil {
				weights = append(weights, w.GetValue())
			}
		}
	}
	return weights
}

func changesLocalityWeight(assignment string, before, after *eds.File) bool {
	was := weightsByLocality(before, assignment)
	for locality, weights := range weightsByLocality(after, assignment) {
		if old := was[locality]; len(old) == len(weights) && !slices.Equal(old, weights) {
			return true
		}
	}
	return false
}

// weightsByLocality returns the locality weights of an assignment. A locality has several if the file repeats it.
func weightsByLocality(f *eds.File, name string) map[string][]uint32 {
	weights := map[string][]uint32{}
	for _, r := range grouping.Where(f.Resources, func(r *eds.Resource) bool { return r.Name == name }) {
		for _, g := range r.Assignment.GetEndpoints() {
			locality := canonical.Group(g)
			weights[locality] = append(weights[locality], g.GetLoadBalancingWeight().GetValue())
		}
	}
	return weights
}

// coversMoreHosts reports whether a finding about missing locality weights applies to a host to which it did not before. An
// assignment has only one such finding, so their number does not tell.
func coversMoreHosts(x diag.Finding, before, after *eds.File) bool {
	if x.Rule != ruleWeightMissing {
		return false
	}

	was := outweighedHosts(before, x.Resource)
	if len(was) == 0 { // the assignment was renamed
		return false
	}
	for address, isOutweighed := range outweighedHosts(after, x.Resource) {
		if isOutweighed && !was[address] {
			return true
		}
	}
	return false
}

// outweighedHosts says for each host of an assignment whether its locality lacks a weight while another of its priority has one.
func outweighedHosts(f *eds.File, name string) map[string]bool {
	hosts := map[string]bool{}
	for _, r := range grouping.Where(f.Resources, func(r *eds.Resource) bool { return r.Name == name }) {
		weighted := canonical.WeightedIn(r.Assignment)
		for _, g := range r.Assignment.GetEndpoints() {
			isOutweighed := weighted.Outweighs(g)
			for _, e := range g.GetLbEndpoints() {
				hosts[addressOf(e)] = isOutweighed
			}
		}
	}
	return hosts
}
