package envoy

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// explainLocalities shows locality weights and zone-aware routing where they decide something.
func (b *balancer) explainLocalities(s *steps) {
	switch {
	case b.m.in.Policy.hashes():
		return
	case b.m.in.Policy.Name == LoadAwareLocality:
		b.explainLoadAware(s)
		return
	}
	for _, c := range b.cells() {
		if b.wrr != nil && !b.loads.Panic[c.level] {
			b.explainWeights(s, c)
		}
	}
	z := &b.zone.result
	switch {
	case z.Mode == ZoneNone:
		s.add("zone-aware", "zone-aware routing is not used: %s", z.Reason)
		return
	case z.Mode != ZoneDirect && z.Mode != ZoneResidual:
		return
	case b.loads.Panic[0]:
		s.add("zone-aware", "zone-aware routing is not used: priority 0 is in panic")
		return
	case b.wrr != nil && b.wrr[0][ClassHealthy].weights != nil:
		s.add("zone-aware", "zone-aware routing is not used: locality weights take precedence")
		return
	}
	lv := &b.levels[0]
	for i := range lv.localities {
		s.add("zone-aware", "%s has %d/10000 of the local cluster and %d/10000 of this cluster, and receives %s", phrase.Place(lv.localities[i].name), z.LocalShare[i], z.Upstream[i],
			number(b.zone.shares[i]))
	}
	switch {
	case z.Forced:
		s.add("zone-aware", "stays local: force_local_zone keeps all requests in the local zone")
	case z.Mode == ZoneDirect:
		s.add("zone-aware", "stays local: the local zone has enough endpoints, so all requests stay there")
	default:
		s.add("zone-aware", "spills over: %d of 10000 requests stay in the local zone; the rest go to zones with spare capacity (cumulative %v)", z.LocalPercent, z.ResidualCapacity)
	}
	if z.EnabledPercent < 100 {
		s.add("zone-aware", "routing_enabled: only %d%% of the requests are routed by zone", z.EnabledPercent)
	}
	if z.LocalPanic {
		s.add("zone-aware", "the local cluster is in panic, so zones are ignored")
	}
}

// explainWeights shows the effective weights behind one cell.
func (b *balancer) explainWeights(s *steps, c cell) {
	factor := LoadConfig{OverprovisioningFactor: b.m.in.OverprovisioningFactor}.factor()
	w, lv := b.wrr[c.level][c.class], &b.levels[c.level]
	switch {
	case lv.unweighted:
		s.add("locality", "priority %d: locality weights are ignored because the subsets are not locality_weight_aware", c.level)
		return
	case w.weights == nil:
		s.add("locality", "priority %d: no locality with %s endpoints has a weight, so localities are ignored", c.level, c.class)
		return
	}
	for i := range lv.localities {
		loc := &lv.localities[i]
		usable, total := len(loc.class(c.class)), len(loc.hosts)-loc.excluded
		formula := fmt.Sprintf("%d * min(1, %d/100 * %d %s / %d)", loc.weight, factor, usable, c.class, total)
		if factor == unlimitedFactor {
			formula = fmt.Sprintf("without gradual failover (%d of %d %s)", usable, total, c.class)
		}
		s.add("locality", "priority %d, %s: effective weight %s = %s, share %s of the priority",
			c.level, phrase.Place(loc.name), formula, number(w.weights[i]), number(w.weights[i]/w.sum))
	}
}

// explainPolicy shows how an endpoint is picked from each list that gets load.
func (b *balancer) explainPolicy(s *steps) {
	p := &b.m.in.Policy
	if p.hashes() {
		b.explainTables(s)
		return
	}
	if p.hashesNothing() {
		s.add("policy", "%s under load_aware_locality finds no endpoint inside a subset: every request fails", p.Endpoint)
		return
	}
	switch p.EndpointPolicy() {
	case RingHash, Maglev:
		s.add("policy", "%s: each locality has its own ring or table", p.Endpoint)
	case Random:
		s.add("policy", "%s", randomWords(p))
	case ClientSideWeighted:
		s.add("policy", "client_side_weighted_round_robin: weights come from load reports; without reports, all candidates get equal shares")
	case LeastRequest:
		s.add("policy", "least_request: with no active requests, each candidate gets its weight / the sum of weights")
		if b.m.Busy() != nil {
			s.add("policy", "least_request: under load, each weight counts as weight ^ (1 / (1 + %s))", number(p.LeastRequest.bias()))
		}
	default:
		s.add("policy", "round_robin: each candidate gets its weight / the sum of weights")
	}
	for _, c := range b.cells() {
		lv := &b.levels[c.level]
		switch {
		case p.Name == LoadAwareLocality:
			b.explainInside(s, c)
		case b.loads.Panic[c.level] && p.ZoneAware.FailTrafficOnPanic:
			s.add("policy", "priority %d is in panic and fail_traffic_on_panic is set, so its %d%% of the requests fail", c.level, c.hi-c.lo)
		case b.loads.Panic[c.level]:
			b.explainList(s, fmt.Sprintf("priority %d, all", c.level), lv.hosts, c)
		case b.wrr != nil && b.wrr[c.level][c.class].weights != nil || c.level == 0 && b.zone.shares != nil:
			for i := range lv.localities {
				if l := lv.localities[i].class(c.class); len(l) > 0 {
					b.explainList(s, fmt.Sprintf("priority %d, %s, %s", c.level, phrase.Place(lv.localities[i].name), c.class), l, c)
				}
			}
		default:
			b.explainList(s, fmt.Sprintf("priority %d, %s", c.level, c.class), lv.class(c.class), c)
		}
	}
}

func (b *balancer) explainList(s *steps, name string, l list, c cell) {
	if len(l) == 0 {
		s.add("policy", "%s: no endpoints for the load of %d%%", name, c.hi-c.lo)
		return
	}
	endpoints := escape.Count(len(l), "endpoint")
	switch b.m.in.Policy.EndpointPolicy() {
	case Random:
		if b.m.in.Policy.Name == LoadAwareLocality {
			s.add("policy", "%s: %s", name, endpoints)
			return
		}
		s.add("policy", "%s: %s, for r mod 100 from %d to %d", name, endpoints, c.lo, c.hi-1)
	case ClientSideWeighted:
		s.add("policy", "%s: %s", name, endpoints)
	default:
		sum := 0.0
		for _, h := range l {
			sum += b.weight(h)
		}
		load := fmt.Sprintf(", load %d%%", c.hi-c.lo)
		if b.m.in.Policy.Name == LoadAwareLocality {
			load = "" // the locality has a part of it
		}
		s.add("policy", "%s: %s, sum of weights %s%s", name, endpoints, number(sum), load)
	}
}

func (b *balancer) explainTables(s *steps) {
	for i, t := range b.tables {
		if t.empty() {
			s.add("hash", "priority %d: no entries, so requests hashed to this priority fail", i)
			continue
		}
		kind, entries := "ring", 0
		var least, most uint64
		if t.maglev != nil {
			kind, entries = "table", t.maglev.Len()
			least, most = t.maglev.Range()
		} else {
			entries = t.ring.Len()
			least, most = t.ring.Range()
		}
		s.add("hash", "priority %d: %s of %d entries, %d to %d for each of %s", i, kind, entries, least, most, escape.Count(len(t.hosts), "endpoint"))
		for _, tie := range t.ties() {
			s.add("hash", "priority %d: %s and %d more share a hash key; which of them receives the requests cannot be predicted", i,
				b.m.hosts[tie[0]].Address, len(tie)-1)
		}
	}
	s.add("hash", "the hash modulo 100 picks the priority, and the full hash picks the entry in the %s", map[bool]string{true: "table", false: "ring"}[b.m.in.Policy.Name == Maglev])
}
