package rewrite

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

// weightOfNewLocality returns the weight that add and sync give a new locality for which the user gives none, or nil. That is
// the weight that the localities of its priority share, or else those of the whole assignment. If these differ, a locality that
// opens its priority gets 1: gRPC needs some weight, and it competes with no other.
func (p *syncPlan) weightOfNewLocality(priority uint32) (weight *wrapperspb.UInt32Value, isAmbiguous bool) {
	inPriority := func(g *endpointv3.LocalityLbEndpoints) bool { return g.GetPriority() == priority }
	peers := grouping.Where(p.old.GetEndpoints(), inPriority)
	isNewPriority := !slices.ContainsFunc(peers, canonical.HasHosts)
	if len(peers) == 0 {
		peers = grouping.Where(p.groups, inPriority) // those that this edit has added
	}

	weights := localityWeights(peers)
	hasWeightedPeers := len(weights) > 0
	if !hasWeightedPeers {
		weights = localityWeights(p.old.GetEndpoints())
	}

	joinsEnvoyPriority := !isNewPriority && !p.forGRPC
	switch {
	case len(weights) == 0:
		return nil, false
	case joinsEnvoyPriority && !canonical.WeightedIn(p.old).Priorities[priority]: // a weight would starve the other localities
		return nil, false
	case joinsEnvoyPriority && p.isAdd && priority == 0: // one new host could get half of the traffic
		return nil, false
	case len(weights) == 1:
		return wrapperspb.UInt32(weights[0]), false
	case isNewPriority && !hasWeightedPeers:
		return wrapperspb.UInt32(1), false
	}
	return nil, true
}

// localityWeights returns the distinct weights of the groups that have one.
func localityWeights(groups []*endpointv3.LocalityLbEndpoints) []uint32 {
	weights := grouping.Map(groups, canonical.LocalityWeight)
	return grouping.Distinct(grouping.Where(weights, func(weight uint32) bool { return weight > 0 }))
}
