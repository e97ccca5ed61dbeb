package istio

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// pairSidecars returns each combination of an old and a new proxy that some caller has.
func pairSidecars(before, after []*Sidecar) []*Pair {
	var pairs []*Pair
	add := func(was, now *Sidecar, callers ...Workload) {
		i := slices.IndexFunc(pairs, func(p *Pair) bool { return p.Old == was && p.New == now })
		if i < 0 {
			i = len(pairs)
			pairs = append(pairs, &Pair{Old: was, New: now})
		}
		pairs[i].Callers = append(pairs[i].Callers, callers...)
	}

	for _, now := range after {
		for _, w := range slices.Concat(now.Callers, now.covered) {
			switch was := now.counterpart(w, after, before); {
			case was == nil:
			case slices.Contains(now.Callers, w) || slices.Contains(was.Callers, w):
				add(was, now, w)
			default:
				add(was, now)
			}
		}
		if !slices.ContainsFunc(pairs, func(p *Pair) bool { return p.New == now }) {
			add(nil, now, now.Callers...)
		}
	}

	for _, was := range before {
		if !slices.ContainsFunc(pairs, func(p *Pair) bool { return p.Old == was }) {
			add(was, was.counterpart(was.Callers[0], before, after), was.Callers...)
		}
	}
	return pairs
}

// counterpart returns the proxy that one of the sidecar's callers has on the other side, if possible in the same zone.
func (s *Sidecar) counterpart(w Workload, own, others []*Sidecar) *Sidecar {
	candidates := slices.DeleteFunc(slices.Clone(others), func(other *Sidecar) bool {
		return !slices.Contains(other.Callers, w) && !slices.Contains(other.covered, w)
	})
	if w.Gateway && (hasBothKinds(own, w) || hasBothKinds(others, w)) {
		key := objectKey{kindAPIGateway, w.Namespace, w.Name}
		candidates = slices.DeleteFunc(candidates, func(other *Sidecar) bool { return other.serves(key) != s.serves(key) })
	}
	if len(candidates) == 0 && s.IsGateway() { // a Gateway was renamed, or is assumed to be in another namespace
		candidates = slices.DeleteFunc(slices.Clone(others), func(other *Sidecar) bool {
			return !other.IsGateway() || !s.caller.mayShareNamespace(other.caller) || !maps.Equal(other.labels, s.labels)
		})
	}
	for _, exact := range []bool{true, false} {
		for _, other := range candidates {
			if other.Locality == s.Locality && (other.node == s.node || !exact) {
				return other
			}
		}
	}
	return cmp.Or(candidates...)
}

// hasBothKinds reports whether a name is that of both an Istio Gateway and a Gateway API Gateway.
func hasBothKinds(proxies []*Sidecar, w Workload) bool {
	has := func(kind string) bool {
		return slices.ContainsFunc(proxies, func(s *Sidecar) bool { return s.serves(objectKey{kind, w.Namespace, w.Name}) })
	}
	return has("Gateway") && has(kindAPIGateway)
}

// mayShareNamespace reports whether two gateways are in one namespace, or that of both is only a guess.
func (p *caller) mayShareNamespace(other *caller) bool {
	isGuessed := func(gateway *Object) bool { return gateway.guessed && gateway.Group == groupGatewayAPI }
	bothGuessed := slices.ContainsFunc(p.gateways, isGuessed) && slices.ContainsFunc(other.gateways, isGuessed)
	return p.namespace == other.namespace || bothGuessed
}

// CallersOf returns the sorted names of the callers of some pairs. A name includes the zone if the caller has other pairs too.
func (c *Comparison) CallersOf(pairs []*Pair) []string {
	partial := map[Workload]bool{}
	for _, p := range c.Pairs {
		for _, w := range p.Callers {
			partial[w] = partial[w] || !slices.Contains(pairs, p)
		}
	}
	var names []string
	for _, p := range pairs {
		for _, w := range p.Callers {
			name := w.String()
			if zone := cmp.Or(p.New, p.Old).Locality; partial[w] && zone != (simulate.LocalityID{}) {
				name += " in " + zone.String()
			}
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
