package drift

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The placement of hosts is their priorities and localities, and the weights of those localities. istiod chooses it for each
// proxy by that proxy's locality, whereas the hosts and their own weights are the same throughout a network.

const placementByLocality = "the priorities, localities and locality weights of Istio's outbound clusters were compared only " +
	"among proxies that state the same locality; use --against to be sure"

const comparedByNetwork = "Istio's proxies were compared only within each network; use --against to be sure"

// networkGroups divides proxies by their network in Istio, because istiod replaces the hosts of other networks by their gateways.
func networkGroups(proxies []*snapshot) [][]*snapshot {
	groups := grouping.By(proxies, (*snapshot).istioNetwork)
	if len(groups) > 1 {
		for _, s := range proxies {
			s.note(comparedByNetwork)
		}
	}
	return groups
}

// istioNetwork returns "" for a proxy that states none, or is not Istio's.
func (s *snapshot) istioNetwork() string {
	for name := range s.clusters {
		if controlplane.IsOutbound(name) {
			return s.node.GetMetadata().GetFields()["NETWORK"].GetStringValue()
		}
	}
	return ""
}

// placementGroups divides the holders of a cluster into those that should agree on the placement of its hosts.
func placementGroups(name string, peers []*snapshot) [][]*snapshot {
	if !controlplane.IsOutbound(name) {
		return [][]*snapshot{peers}
	}

	type key struct {
		locality simulate.LocalityID
		alone    *snapshot
	}
	return grouping.By(peers, func(s *snapshot) key {
		if locality := simulate.LocalityOf(s.node.GetLocality()); locality != (simulate.LocalityID{}) {
			return key{locality: locality}
		}
		return key{alone: s} // istiod takes its locality from Kubernetes, so it may be any
	})
}

// expectByLocality lets all peers vote on the hosts of a cluster, and each group on their placement. It returns the winner of the
// first vote.
func expectByLocality(name string, peers []*snapshot, groups [][]*snapshot) *cluster {
	winner, agreeing := vote(name, peers, (*endpointSet).withoutPlacement)
	for _, group := range groups {
		// The weight of a locality follows from its hosts, so a proxy with other hosts knows nothing about it.
		current := slices.DeleteFunc(slices.Clone(group), func(s *snapshot) bool { return !agreeing[s.clusters[name]] })
		if len(current) == 0 {
			current = group
		}
		local, _ := vote(name, current, whole)

		expected := winner.placedLike(local.endpointSet)
		for _, s := range group {
			s.expected[name] = expected
			s.note(placementByLocality)
		}
	}
	return winner
}

// withoutPlacement returns a copy with all hosts in one place.
func (s *endpointSet) withoutPlacement() *endpointSet {
	masked := &endpointSet{detail: s.detail, endpoints: slices.Clone(s.endpoints), policy: s.policy}
	for i := range masked.endpoints {
		masked.endpoints[i].place = place{}
	}
	return masked
}

// placedLike returns a copy with the placement of another set. A host that the other lacks joins the hosts of its locality there.
func (s *endpointSet) placedLike(other *endpointSet) *endpointSet {
	byAddress, byLocality := map[string]place{}, map[simulate.LocalityID]place{}
	for _, e := range other.endpoints {
		byAddress[e.address], byLocality[e.place.LocalityID] = e.place, e.place
	}

	placed := &endpointSet{detail: s.detail & other.detail, endpoints: slices.Clone(s.endpoints), policy: s.policy}
	placed.localityWeights = map[place]uint32{}
	maps.Copy(placed.localityWeights, s.localityWeights)
	for i, e := range placed.endpoints {
		at, isKnown := byAddress[e.address]
		if !isKnown {
			at, isKnown = byLocality[e.place.LocalityID]
		}
		if isKnown {
			placed.endpoints[i].place = at
			placed.localityWeights[at] = other.localityWeights[at]
		}
	}
	return placed
}
