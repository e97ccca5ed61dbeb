package canonical

import endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

// Weighted says where an assignment has locality weights.
type Weighted struct {
	Localities map[GroupKey]bool // Envoy merges the entries of a locality, so a weight on any of them counts
	Priorities map[uint32]bool   // those in which a locality with hosts has a weight
}

// LocalityWeight returns the weight of a group's locality, or 0. Envoy ignores a weight without a locality, but not with an empty one.
func LocalityWeight(g *endpointv3.LocalityLbEndpoints) uint32 {
	if g.GetLocality() == nil {
		return 0
	}
	return g.GetLoadBalancingWeight().GetValue()
}

// WeightedIn reads the locality weights of an assignment. A weight of 0 counts as none.
func WeightedIn(cla *endpointv3.ClusterLoadAssignment) Weighted {
	w := Weighted{Localities: map[GroupKey]bool{}, Priorities: map[uint32]bool{}}
	for _, g := range cla.GetEndpoints() {
		if LocalityWeight(g) > 0 {
			w.Localities[KeyOf(g)] = true
		}
	}
	for _, g := range cla.GetEndpoints() {
		if HasHosts(g) && w.Localities[KeyOf(g)] {
			w.Priorities[g.GetPriority()] = true
		}
	}
	return w
}

// Outweighs reports whether a group's locality lacks a weight while another of its priority has one.
func (w Weighted) Outweighs(g *endpointv3.LocalityLbEndpoints) bool {
	return w.Priorities[g.GetPriority()] && !w.Localities[KeyOf(g)]
}

// HasHosts reports whether a group lists endpoints, or gets them from LEDS.
func HasHosts(g *endpointv3.LocalityLbEndpoints) bool {
	return len(g.GetLbEndpoints()) > 0 || g.GetLedsClusterLocalityConfig() != nil
}
