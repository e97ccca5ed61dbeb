package rewrite

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// coversMoreHosts reports whether a finding about missing locality weights applies to a host to which it did not before. An
// assignment has only one such finding, so their number does not tell.
func coversMoreHosts(x diag.Finding, before, after *eds.File) bool {
	if x.Rule != "locality-weight-missing" {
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
	for _, r := range where(f.Resources, func(r *eds.Resource) bool { return r.Name == name }) {
		isWeighted := map[uint32]bool{} // by priority
		for _, g := range r.Assignment.GetEndpoints() {
			if g.GetLoadBalancingWeight().GetValue() > 0 && len(g.GetLbEndpoints()) > 0 {
				isWeighted[g.GetPriority()] = true
			}
		}

		for _, g := range r.Assignment.GetEndpoints() {
			for _, e := range g.GetLbEndpoints() {
				hosts[addressOf(e)] = isWeighted[g.GetPriority()] && g.GetLoadBalancingWeight().GetValue() == 0
			}
		}
	}
	return hosts
}
