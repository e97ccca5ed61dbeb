package drift

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/pkg/eds"
)

// expectReplicas expects the same cluster settings, routes and listeners of the proxies of one node.cluster, as far as they show them.
func expectReplicas(group []*snapshot) {
	clusters, routes := map[string][]*snapshot{}, map[string][]*snapshot{}
	for _, s := range group {
		for name, c := range s.clusters {
			hasComparableSettings := c.isEDS() && c.viaCDS && c.definition != nil
			if hasComparableSettings && s.selects(name, c.service) {
				clusters[name] = append(clusters[name], s)
			}
		}
		for name := range s.routes {
			if len(s.names) == 0 {
				routes[name] = append(routes[name], s)
			}
		}
	}

	expectSameListeners(group)
	for name, holders := range clusters {
		if len(holders) > 1 {
			expectSettings(name, holders)
		}
	}

	for name, holders := range routes {
		if len(holders) < 2 {
			continue
		}
		held := func(s *snapshot) *routeConfig { return s.routes[name] }
		equal := func(a, b *routeConfig) bool { return len(routeComparison{a, b}.compare().changes) == 0 }
		winner := mostCommon(subject{admindump.OfRoutes, name}, holders, held, equal)
		for _, s := range holders {
			s.expectRoutes(name, winner)
		}
	}
}

// expectSameListeners compares listeners of the same name. A replica may have others, such as for its own address.
func expectSameListeners(group []*snapshot) {
	group = slices.DeleteFunc(slices.Clone(group), func(s *snapshot) bool { return !s.showsListeners || len(s.names) > 0 })
	byName := map[string][]*snapshot{}
	for _, s := range group {
		for name := range s.listeners {
			byName[name] = append(byName[name], s)
		}
	}
	equal := func(a, b *listener) bool { return maps.Equal(a.destinations(), b.destinations()) }
	for name, holders := range byName {
		winner := mostCommon(listenerNamed(name), holders, func(s *snapshot) *listener { return s.listeners[name] }, equal)
		for _, s := range holders {
			if len(holders) < len(group) {
				s.note("only some proxies have this listener; use --against xds://HOST:PORT to see which should", name)
			}
			if len(holders) > 1 {
				s.expectedListeners[name], s.followsPeers = winner, true
			}
		}
	}
}

func expectSettings(name string, holders []*snapshot) {
	held := func(s *snapshot) *eds.Cluster { return s.clusters[name].definition }
	equal := func(a, b *eds.Cluster) bool {
		return len(settingsComparison{a, newServedCluster(b.Message)}.compare().changes) == 0
	}
	winner := mostCommon(subject{admindump.OfCluster, name}, holders, held, equal)
	served := newServedCluster(winner.Message)
	served.original = winner
	for _, s := range holders {
		s.served[name] = served
	}
}

// mostCommon returns the version of a resource that most proxies hold, and of several the first. Proxies that are known to miss
// its updates do not vote, unless all do.
func mostCommon[T comparable](of subject, holders []*snapshot, held func(*snapshot) T, equal func(a, b T) bool) T {
	trusted := slices.DeleteFunc(slices.Clone(holders), func(s *snapshot) bool {
		missesSettings := of.kind == admindump.OfCluster && s.missesUpdates(allCDS)
		return missesSettings || s.missesUpdates(wholeProxy) || s.missesUpdates(of)
	})
	if len(trusted) == 0 {
		trusted = holders
	}

	var versions []T
	var votes []int
	versionOf := map[T]int{}
	for _, s := range trusted {
		own := held(s)
		i, known := versionOf[own]
		if !known {
			i = slices.IndexFunc(versions, func(other T) bool { return equal(own, other) })
		}
		if i < 0 {
			i = len(versions)
			versions = append(versions, own)
			votes = append(votes, 0)
		}
		versionOf[own] = i
		votes[i]++
	}

	first := slices.Index(votes, slices.Max(votes))
	if len(versions) > 1 {
		message := "a control plane may give proxies different settings and routes on purpose; use --against xds://HOST:PORT to be sure"
		if slices.Contains(votes[first+1:], votes[first]) {
			message = noMajority
		}
		for _, s := range holders {
			s.note(message, of.name)
		}
	}
	return versions[first]
}
