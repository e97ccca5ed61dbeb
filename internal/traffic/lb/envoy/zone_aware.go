package envoy

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// zone is how zone-aware routing divides the requests of priority 0.
type zone struct {
	result ZoneAwareResult
	// fail: requests that are routed by zone find no host while the local cluster is in panic (fail_traffic_on_panic).
	fail bool
	// Of 10000 requests that are routed by zone, stay go to locality 0. The others are divided in proportion to spill.
	stay  uint64
	spill []uint64
	// shares is the outcome of both, by locality; nil when nothing is routed by zone.
	shares []float64
}

// perTenThousand is Envoy's scale for the percentages of localities.
const perTenThousand = 10_000

// zoneAware decides how priority 0 is routed. Levels are those that are balanced (a subset's, if there is one).
func (m *Model) zoneAware(levels []level, threshold uint64) zone {
	in := m.in
	if in.Local == nil || len(levels) == 0 {
		return zone{result: ZoneAwareResult{Mode: ZoneOff, Reason: "no local cluster"}}
	}
	config := in.Policy.ZoneAware
	lv := &levels[0]
	localHosts := collect(in.Local.Groups, in.Local.KeepCopies)
	var own level
	if all := arrange(in.Local.Groups, localHosts, in.NodeLocality); len(all) > 0 {
		own = all[0]
	}
	force := config.ForceLocalZoneMinSize
	if size := in.Runtime.ForceLocalZoneMinSize; size != nil && *size > 0 {
		force = size
	}
	least := *cmp.Or(in.Runtime.MinClusterSize, config.MinClusterSize, new(uint64(DefaultMinClusterSize)))
	r := ZoneAwareResult{Mode: ZoneNone, Healthy: len(lv.healthy), Localities: len(lv.localities), LocalLocalities: len(own.localities)}
	for _, obstacle := range []struct {
		present bool
		reason  string
	}{
		{r.Localities < 2, "one upstream locality"},
		{r.LocalLocalities < 2 && force == nil, "one local locality"},
		{!own.hasLocal, "no local host in own locality"},
		{uint64(r.Healthy) < least, "cluster too small"},
	} {
		if obstacle.present {
			r.Reason = obstacle.reason
			return zone{result: r}
		}
	}
	r.EnabledPercent = runtimePercent(*cmp.Or(config.RoutingEnabled, new(100.0)), in.Runtime.ZoneRoutingEnabled)
	r.LocalPanic = own.counts(localHosts).inPanic(threshold)

	supply, demand := lv.presence(m.hosts, config.ByWeight), own.presence(localHosts, config.ByWeight)
	for i := range lv.localities {
		l := &lv.localities[i]
		if len(l.healthy) == 0 {
			delete(demand, l.name) // Envoy counts no callers where they have no healthy host to call
		}
		r.Upstream, r.LocalShare = append(r.Upstream, supply[l.name]), append(r.LocalShare, demand[l.name])
	}
	z := zone{result: r, fail: config.FailTrafficOnPanic && r.LocalPanic}
	z.divide(lv.hasLocal, force != nil && uint64(len(lv.localities[0].healthy)) >= *force)
	return z
}

// presence is each locality's part of the healthy hosts, or of their weight, in 1/10000, truncated.
func (lv *level) presence(hosts []host, byWeight bool) map[Locality]uint64 {
	size := func(healthy list) (sum uint64) {
		if !byWeight {
			return uint64(len(healthy))
		}
		for _, h := range healthy {
			sum += uint64(hosts[h].weight)
		}
		return sum
	}
	parts, whole := make(map[Locality]uint64, len(lv.localities)), max(size(lv.healthy), 1)
	for i := range lv.localities {
		parts[lv.localities[i].name] = perTenThousand * size(lv.localities[i].healthy) / whole
	}
	return parts
}

// divide keeps as many requests at home as the hosts there can take, and spills the others in proportion to each
// locality's surplus of hosts over callers. hasLocal says that locality 0 is the node's own.
//
// Worked example: the hosts are spread 10/30/60 and the callers 50/20/30, in percent. 1000 * 10000 / 5000 = 2000 of 10000
// requests stay. The surpluses are 0, 1000 and 3000, so the remaining 0.8 is split into 0.2 and 0.6.
func (z *zone) divide(hasLocal, forced bool) {
	r := &z.result
	if hasLocal && r.Upstream[0] > 0 {
		z.stay = perTenThousand * r.Upstream[0] / max(r.Upstream[0], r.LocalShare[0])
	}
	if r.Forced = hasLocal && forced && z.stay < perTenThousand; r.Forced {
		z.stay = perTenThousand
	}
	surplus := make([]uint64, len(r.Upstream))
	for i, supply := range r.Upstream {
		surplus[i] = supply - min(supply, r.LocalShare[i])
	}
	if z.spill = surplus; grouping.Sum(surplus) == 0 { // then any locality will do, even an empty one
		z.spill = slices.Repeat([]uint64{1}, len(surplus))
	}
	stay, spilled := float64(z.stay)/perTenThousand, float64(grouping.Sum(z.spill))
	for _, weight := range z.spill {
		z.shares = append(z.shares, (1-stay)*float64(weight)/spilled)
	}
	z.shares[0] += stay

	if r.Mode = ZoneDirect; z.stay < perTenThousand {
		r.Mode, r.LocalPercent, r.ResidualCapacity = ZoneResidual, z.stay, slices.Clone(surplus)
		for i := 1; i < len(surplus); i++ {
			r.ResidualCapacity[i] += r.ResidualCapacity[i-1]
		}
	}
}
