package solver

import (
	"cmp"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/pkg/selector"
)

// reweigh returns a copy of the assignment in which the selection weighs factor times as much. Priorities in which the
// selection gets no traffic are left alone. ok is false if the weights would overflow.
func (p *problem) reweigh(factor float64) (cla *endpointv3.ClusterLoadAssignment, ok bool) {
	cla = shallow.WithEndpoints(cmp.Or(p.endpointWeights, p.original))
	shares, affected := make([]sides, len(cla.GetEndpoints())), map[uint32]bool{}
	for _, e := range p.before.Endpoints {
		shares[e.Group][p.side(refOf(e))] += e.Share
		if e.Share > 0 && p.selected[refOf(e)] {
			affected[e.Priority] = true
		}
	}

	byPriority := map[uint32][]scaledWeight{}
	for g, group := range cla.GetEndpoints() {
		priority := group.GetPriority()
		if !affected[priority] {
			continue
		}

		endpoints, growth := p.weightsIn(cla, g, shares[g], factor)
		if !p.byLocality {
			byPriority[priority] = append(byPriority[priority], endpoints...)
			continue
		}

		if p.endpointWeights == nil && !scaleWeights(endpoints) {
			return nil, false
		}
		// A locality without a weight gets no traffic, and must not start to.
		if !p.keepsSplit && group.GetLoadBalancingWeight().GetValue() > 0 {
			byPriority[priority] = append(byPriority[priority], scaledWeight{Field: &group.LoadBalancingWeight, Factor: growth, IsSelected: growth != 1})
		}
	}

	for _, weights := range byPriority {
		if !scaleWeights(weights) {
			return nil, false
		}
	}
	return cla, true
}

// weightsIn returns the weights of a group's endpoints with their factors, and the factor by which the group as a whole
// grows unless it keeps its share.
func (p *problem) weightsIn(cla *endpointv3.ClusterLoadAssignment, g int, shares sides, factor float64) (endpoints []scaledWeight, growth float64) {
	factors := sides{rest: 1, selection: factor}
	var totals sides
	for i, e := range cla.Endpoints[g].GetLbEndpoints() {
		side := p.side(selector.Ref{Group: g, Index: i})
		endpoints = append(endpoints, scaledWeight{Field: &e.LoadBalancingWeight, Factor: factors[side], IsSelected: side == selection})
		totals[side] += float64(endpoints[i].Value())
	}

	parts := cmp.Or(shares, totals, sides{rest: 1})
	selectedPart := parts[selection] / (parts[rest] + parts[selection])
	growth = 1 + selectedPart*(factor-1)
	if p.keepsSplit {
		for i := range endpoints {
			endpoints[i].Factor /= growth
		}
	}
	return endpoints, growth
}
