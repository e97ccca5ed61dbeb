package hostload

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/selector"
)

// This file recognizes a change to the weights of hosts that was probably meant for their locality.

// MayMeanLocalityWeight reports whether a selector picks endpoints by a locality that has a weight of its own.
func MayMeanLocalityWeight(s selector.Selector, groups []*endpointv3.LocalityLbEndpoints) bool {
	picked, hasWeight := 0, false
	for _, g := range groups {
		if matchesWhole(s, g) {
			picked++
			hasWeight = hasWeight || g.GetLoadBalancingWeight() != nil
		}
	}

	picksAnything := picked == len(groups) && matchesWhole(s, &endpointv3.LocalityLbEndpoints{})
	return hasWeight && !picksAnything
}

// matchesWhole reports whether a selector matches every endpoint of a group, and would match a new one.
func matchesWhole(s selector.Selector, g *endpointv3.LocalityLbEndpoints) bool {
	isLeftOut := func(e *endpointv3.LbEndpoint) bool { return !s.Match(g, e) }
	return s.Match(g, &endpointv3.LbEndpoint{}) && !slices.ContainsFunc(g.GetLbEndpoints(), isLeftOut)
}
