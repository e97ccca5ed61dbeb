package simulate

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
)

// healthChecking is how a cluster checks the health of its endpoints itself.
type healthChecking struct {
	// Active: the cluster has health_checks, and they pass.
	Active bool
	// IgnoreOnRemoval is ignore_health_on_host_removal.
	IgnoreOnRemoval bool
}

// afterUpdate returns the input that a fresh Envoy would have to get to be in the state of one that had before and then got
// after by EDS (eds.cc, upstream_impl.cc updateDynamicHostList). Policy and surroundings are those of after.
// The recorded picks after an update need it.
//
//   - A priority changes only if an endpoint came, went or differs in weight, class, metadata, hostname or locality, or if
//     a locality weight or one of the two policy values differs. If nothing but the order or UNHEALTHY and DRAINING
//     differ, it keeps its old order and health.
//   - With active health checks an endpoint that is gone stays while they pass, at the end of its priority, unless its
//     last health was UNHEALTHY or TIMEOUT. That alone is no change either.
//   - Before 1.39 a new hostname of a known address was not noticed.
func afterUpdate(before, after envoy.Input, checking healthChecking) envoy.Input {
	old, now := byPriority(before.Groups), byPriority(after.Groups)
	policy := before.OverprovisioningFactor != after.OverprovisioningFactor || before.WeightedPriorityHealth != after.WeightedPriorityHealth
	if after.Version != 0 && after.Version < 39 {
		now = keepHostnames(old, now)
	}
	addresses := map[string]bool{}
	for _, groups := range now {
		for g := range groups {
			for i := range groups[g].Endpoints {
				addresses[groups[g].Endpoints[i].Address] = true
			}
		}
	}
	out := after
	out.Groups = nil
	// A priority that is gone still exists, and may keep endpoints.
	for p := range max(len(old), len(now)) {
		was, is := levelAt(old, p), levelAt(now, p)
		var kept []envoy.Group
		if checking.Active && !checking.IgnoreOnRemoval {
			kept = retained(was, addresses)
		}
		is = slices.Concat(is, kept)
		switch {
		case !policy && sameLevel(was, is):
			out.Groups = append(out.Groups, was...)
		case len(is) == 0:
			out.Groups = append(out.Groups, envoy.Group{Priority: uint32(p)})
		default:
			out.Groups = append(out.Groups, is...)
		}
	}
	return out
}

func levelAt(levels [][]envoy.Group, p int) []envoy.Group {
	if p < len(levels) {
		return levels[p]
	}
	return nil
}

// byPriority sorts groups into levels, without the copies of an address.
func byPriority(groups []envoy.Group) [][]envoy.Group {
	var levels [][]envoy.Group
	seen := map[string]bool{}
	for _, g := range groups {
		for uint32(len(levels)) <= g.Priority && g.Priority <= envoy.MaxPriority {
			levels = append(levels, nil)
		}
		if g.Priority > envoy.MaxPriority {
			continue
		}
		var kept []envoy.Endpoint
		for i := range g.Endpoints {
			if address := g.Endpoints[i].Address; !seen[address] {
				seen[address] = true
				kept = append(kept, g.Endpoints[i])
			}
		}
		g.Endpoints = kept
		levels[g.Priority] = append(levels[g.Priority], g)
	}
	return levels
}

// knownHost is what an update compares an endpoint by.
type knownHost struct {
	endpoint envoy.Endpoint
	locality envoy.Locality
}

func sameLevel(was, is []envoy.Group) bool {
	weights, hosts := summarizeLevel(was)
	newWeights, newHosts := summarizeLevel(is)
	if !maps.Equal(weights, newWeights) || len(hosts) != len(newHosts) {
		return false
	}
	for address, h := range hosts {
		n, ok := newHosts[address]
		if !ok || h.locality != n.locality || h.endpoint.HostWeight() != n.endpoint.HostWeight() || h.endpoint.Class() != n.endpoint.Class() ||
			h.endpoint.Hostname != n.endpoint.Hostname || h.endpoint.HashKey != n.endpoint.HashKey ||
			!reflect.DeepEqual(h.endpoint.Metadata, n.endpoint.Metadata) {
			return false
		}
	}
	return true
}

func summarizeLevel(groups []envoy.Group) (weights map[envoy.Locality]uint32, hosts map[string]knownHost) {
	weights, hosts = map[envoy.Locality]uint32{}, map[string]knownHost{}
	for i := range groups {
		g := &groups[i]
		if g.Locality != nil && g.Weight > 0 {
			weights[*g.Locality] = g.Weight
		}
		for j := range g.Endpoints {
			hosts[g.Endpoints[j].Address] = knownHost{g.Endpoints[j], *cmp.Or(g.Locality, &envoy.Locality{})}
		}
	}
	return weights, hosts
}

// retained are the endpoints of a level that EDS removed and active checks keep; their localities have no weight of their
// own any more.
func retained(was []envoy.Group, present map[string]bool) []envoy.Group {
	var kept []envoy.Group
	for _, g := range was {
		g.Weight = 0
		g.Endpoints = slices.DeleteFunc(slices.Clone(g.Endpoints), func(e envoy.Endpoint) bool {
			return present[e.Address] || e.Health == envoy.Unhealthy || e.Health == envoy.Timeout
		})
		if len(g.Endpoints) > 0 {
			kept = append(kept, g)
		}
	}
	return kept
}

// keepHostnames gives endpoints that were known before their old hostname.
func keepHostnames(old, now [][]envoy.Group) [][]envoy.Group {
	names := map[string]string{}
	for _, groups := range old {
		for i := range groups {
			for j := range groups[i].Endpoints {
				names[groups[i].Endpoints[j].Address] = groups[i].Endpoints[j].Hostname
			}
		}
	}
	for _, groups := range now {
		for i := range groups {
			for j := range groups[i].Endpoints {
				e := &groups[i].Endpoints[j] // byPriority made the slice
				if name, ok := names[e.Address]; ok {
					e.Hostname = name
				}
			}
		}
	}
	return now
}
