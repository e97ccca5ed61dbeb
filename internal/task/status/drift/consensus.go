package drift

import (
	"math/bits"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// expectConsensus expects of each proxy what most proxies of its network hold.
func expectConsensus(snapshots []*snapshot) {
	readable := slices.DeleteFunc(slices.Clone(snapshots), func(s *snapshot) bool { return s.unreadable })
	for _, peers := range networkGroups(readable) {
		expectMajority(peers)
	}
}

func expectMajority(snapshots []*snapshot) {
	holders, groups := map[string][]*snapshot{}, map[string][]*snapshot{}
	for _, s := range snapshots {
		groups[s.node.GetCluster()] = append(groups[s.node.GetCluster()], s)
		for name, c := range s.clusters {
			if s.selects(name, c.service) {
				holders[name] = append(holders[name], s)
			}
		}
	}

	for name, all := range holders {
		peers := edsHolders(name, all)
		if len(peers) == 0 {
			continue
		}
		winner := expectEndpoints(name, peers)
		for _, group := range groups {
			expectPresence(winner, group)
		}
	}

	for _, group := range groups {
		expectReplicas(group)
	}
}

// expectEndpoints expects of the holders of a cluster its most common version, and returns that.
func expectEndpoints(name string, peers []*snapshot) *cluster {
	if groups := placementGroups(name, peers); len(groups) > 1 {
		return expectByLocality(name, peers, groups)
	}

	winner, _ := vote(name, peers, whole)
	if len(peers) > 1 {
		for _, s := range peers {
			s.expected[name] = winner.endpointSet
		}
	}
	return winner
}

// edsHolders returns the proxies in which the cluster uses EDS. Where the type is unknown, other proxies may show it.
func edsHolders(name string, holders []*snapshot) []*snapshot {
	someEDS := slices.ContainsFunc(holders, func(s *snapshot) bool { return s.clusters[name].isEDS() })
	someOther := slices.ContainsFunc(holders, func(s *snapshot) bool { return s.clusters[name].kind == kindOther })
	var out []*snapshot
	for _, s := range holders {
		switch c := s.clusters[name]; {
		case c.isEDS(), c.kind == kindUnknown && someEDS:
			out = append(out, s)
		case someOther:
		case c.viaCDS:
			s.note(assumedEDS, name)
			out = append(out, s)
		default:
			s.note(assumedStatic, name)
		}
	}
	return out
}

// voters leaves out proxies that are known to miss updates of the cluster, unless all of them do.
func voters(name string, proxies []*snapshot) []*snapshot {
	trusted := slices.DeleteFunc(slices.Clone(proxies), func(s *snapshot) bool {
		missedCreation := s.clusters[name] == nil && s.missesUpdates(allCDS)
		return missedCreation || s.missesUpdates(wholeProxy) || s.missesUpdates(clusterNamed(name))
	})
	if len(trusted) == 0 {
		return proxies
	}
	return trusted
}

func (s *snapshot) missesUpdates(of subject) bool {
	return s.found.has(of, CodeDisconnected, CodeConnectionPending, CodeRejected, CodeFileUnparsable, CodeInitializing, CodeNotReceived,
		CodeExpired, CodeClusterMissing)
}

// mask returns the part of a version that a vote is about.
type mask func(*endpointSet) *endpointSet

func whole(s *endpointSet) *endpointSet { return s }

// vote returns the most common version of a cluster, and those that agree with it. All voters decide on what they all show;
// then those of the winners that show the most decide on the rest.
func vote(name string, peers []*snapshot, part mask) (winner *cluster, agreeing map[*cluster]bool) {
	var ballots []*cluster
	common := eds.ShowsAll
	for _, s := range voters(name, peers) {
		ballots, common = append(ballots, s.clusters[name]), common&s.clusters[name].detail
	}
	ballots, tied := plurality(ballots, part, common)
	agreeing = grouping.Set(ballots, func(c *cluster) *cluster { return c })
	most := slices.MaxFunc(ballots, func(a, b *cluster) int { return bits.OnesCount8(uint8(a.detail)) - bits.OnesCount8(uint8(b.detail)) }).detail
	ballots, tiedAgain := plurality(slices.DeleteFunc(ballots, func(c *cluster) bool { return c.detail != most }), part, most)
	if tied || tiedAgain {
		for _, s := range peers {
			s.note(noMajority, name)
		}
	}
	return ballots[0], agreeing
}

// plurality returns the largest group of equal ballots, and of several the one that starts first.
func plurality(ballots []*cluster, part mask, d eds.Detail) (winners []*cluster, tied bool) {
	content, groups := map[*cluster]string{}, map[string][]*cluster{}
	var order []string
	for _, c := range ballots {
		key, ok := content[c]
		if !ok {
			data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(part(c.endpointSet).canonical(d)) // decoded messages always encode
			key = string(data)
			content[c] = key
		}
		if groups[key] == nil {
			order = append(order, key)
		}
		groups[key] = append(groups[key], c)
	}
	for _, key := range order {
		if group := groups[key]; len(group) > len(winners) {
			winners, tied = group, false
		} else if len(group) == len(winners) {
			tied = true
		}
	}
	return winners, tied
}

// expectPresence decides whether the proxies of one node.cluster should have a cluster at all. Proxies of different
// services normally have different clusters.
func expectPresence(c *cluster, group []*snapshot) {
	group = slices.DeleteFunc(slices.Clone(group), func(s *snapshot) bool { return !s.selects(c.name, c.service) })
	lead := 0
	for _, s := range voters(c.name, group) {
		if s.clusters[c.name] != nil || s.warming[c.name] != nil {
			lead++
		} else {
			lead--
		}
	}
	for _, s := range group {
		if own := s.clusters[c.name]; own == nil && lead >= 0 {
			s.expected[c.name] = c.endpointSet
		} else if own != nil && own.kind != kindOther && lead < 0 {
			s.expectNoCluster(c.name)
		}
	}
}
