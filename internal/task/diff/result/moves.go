package result

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Moves are the shares of the hosts of some traffic before and after a change. A host is a cluster and an address.
type Moves struct {
	traffic *diff.Traffic
	hosts   []hostMove
	// elsewhere is the sum of the absolute changes of the shares that reach no known host.
	elsewhere float64
}

// hostMove has the versions of a host, one of which may be nil, and their shares.
type hostMove struct {
	was, now      *simulate.Endpoint
	before, after float64
}

// latest returns the new version of a host, or else the old one.
func (h hostMove) latest() *simulate.Endpoint { return cmp.Or(h.now, h.was) }

// leaves reports whether a host that served is taken out, as by a drain or a new label. A standby that is relieved is not.
func (h hostMove) leaves() bool {
	return h.now == nil || outage.IsDown(h.now.Health) || h.after == 0 && h.was.Priority == 0
}

// pool is a priority of a cluster, or a part of it.
type pool struct {
	cluster  string
	priority uint32
	locality simulate.LocalityID
}

func (h hostMove) region() pool {
	e := h.latest()
	return pool{e.Cluster, e.Priority, simulate.LocalityID{Region: e.Locality.Region}}
}

// MovesOf pairs the old destinations of some traffic with the new ones.
func MovesOf(t *diff.Traffic) Moves {
	m := Moves{traffic: t, hosts: make([]hostMove, 0, len(t.After.Endpoints)), elsewhere: movedElsewhere(t)}
	positions := make(map[[2]string]int, len(t.After.Endpoints))
	hostOf := func(e *simulate.Endpoint) *hostMove {
		key := [2]string{e.Cluster, e.Address}
		i, seen := positions[key]
		if !seen {
			i = len(m.hosts)
			positions[key] = i
			m.hosts = append(m.hosts, hostMove{})
		}
		return &m.hosts[i]
	}
	for i := range t.Before.Endpoints {
		h := hostOf(&t.Before.Endpoints[i])
		h.was = &t.Before.Endpoints[i]
		h.before += h.was.Share
	}
	for i := range t.After.Endpoints {
		h := hostOf(&t.After.Endpoints[i])
		h.now = &t.After.Endpoints[i]
		h.after += h.now.Share
	}
	return m
}

func movedElsewhere(t *diff.Traffic) float64 {
	untraced := map[string]float64{"": t.After.Untraced - t.Before.Untraced} // by cluster
	for i, side := range []*simulate.Result{t.Before, t.After} {
		sign := float64(2*i - 1)
		for _, cluster := range side.Clusters {
			untraced[cluster.Name] += sign * cluster.Untraced
			untraced[""] -= sign * cluster.Untraced
		}
	}
	sum := math.Abs(t.Dropped.Delta) + math.Abs(t.Unavailable.Delta) + math.Abs(t.LocalReply.Delta)
	for _, delta := range untraced {
		sum += math.Abs(delta)
	}
	return sum
}

// RoundShare removes the errors that depend on the order of a sum.
func RoundShare(share float64) float64 { return min(math.Round(share*1e10)/1e10, 1) }

// Total is half the sum of the changes of all shares, which is what the destinations that gain traffic gain together.
func (m Moves) Total() float64 {
	sum := m.elsewhere
	for _, h := range m.hosts {
		sum += math.Abs(h.after - h.before)
	}
	return RoundShare(sum / 2)
}

// NoHostGains reports whether no host that served gets more than it did. If any leaves, no newcomer may get more than the busiest had.
func (m Moves) NoHostGains() bool {
	var busiest, busiestNewcomer float64
	hasLeavers := false
	for _, h := range m.hosts {
		switch {
		case h.before == 0:
			busiestNewcomer = max(busiestNewcomer, h.after)
		case h.after > h.before+Negligible:
			return false
		case h.leaves():
			hasLeavers = true
		}
		busiest = max(busiest, h.before)
	}
	return !hasLeavers || busiestNewcomer <= busiest+Negligible
}

// Redirected is the share that moves to another cluster, to a standby or to another region, or that starts or stops falling back.
func (m Moves) Redirected() float64 {
	if ChangesFallback(m.traffic) {
		return m.Total()
	}
	return max(m.BetweenClusters(), m.toStandby(), m.betweenRegions())
}

// BetweenClusters is the share that moves to another cluster, or between the hosts and an answer of the proxy itself.
func (m Moves) BetweenClusters() float64 {
	deltas := map[string]float64{}
	for _, h := range m.hosts {
		deltas[h.latest().Cluster] += h.after - h.before
	}

	sum := m.elsewhere
	for _, delta := range deltas {
		sum += math.Abs(delta)
	}
	return RoundShare(sum / 2)
}

// toStandby is the share that moves to a later priority. Promoting a standby is such a move if it displaces other hosts.
func (m Moves) toStandby() float64 {
	var promoted, displaced float64
	deltas := map[uint32]float64{}
	for _, h := range m.hosts {
		deltas[h.latest().Priority] += h.after - h.before
		switch {
		case h.was == nil:
		case h.latest().Priority < h.was.Priority:
			promoted += max(0, h.after-h.before)
		case h.was.Priority == 0 && h.after == 0:
			displaced += h.before
			deltas[h.latest().Priority] += h.before // a host that is demoted had its share at priority 0
			deltas[0] -= h.before
		}
	}

	var moved, toLater float64
	for _, priority := range slices.Backward(slices.Sorted(maps.Keys(deltas))) {
		if priority > 0 {
			toLater += deltas[priority]
			moved = max(moved, toLater)
		}
	}
	return RoundShare(max(moved, min(promoted, displaced)))
}

// betweenRegions is the share that moves between the regions of a priority, if one of them starts or stops serving or weights
// change. Otherwise regions only follow the number of their hosts.
func (m Moves) betweenRegions() float64 {
	type shares struct{ before, after float64 }
	regions, priorities := map[pool]shares{}, map[pool]shares{}
	for _, h := range m.hosts {
		region := h.region()
		priority := pool{cluster: region.cluster, priority: region.priority}
		regions[region] = shares{regions[region].before + h.before, regions[region].after + h.after}
		priorities[priority] = shares{priorities[priority].before + h.before, priorities[priority].after + h.after}
	}

	moved, startsOrStops := 0.0, false
	for region, own := range regions {
		all := priorities[pool{cluster: region.cluster, priority: region.priority}]
		if all.before > 0 && all.after > 0 {
			moved += max(0, own.after-own.before*all.after/all.before)
			startsOrStops = startsOrStops || (own.before == 0) != (own.after == 0)
		}
	}
	if !startsOrStops && !m.changesWeights() {
		return 0
	}
	return RoundShare(moved)
}

// changesWeights reports whether a host or a locality that stays gets another weight, or its weight begins or ceases to count.
// A heavy newcomer is such a change too, but a locality's weight that only counts its hosts is none.
func (m Moves) changesWeights() bool {
	isReweighted := func(h hostMove) bool { return h.was != nil && max(h.was.Weight, 1) != max(h.latest().Weight, 1) }
	if slices.ContainsFunc(m.hosts, isReweighted) || m.HasHeavyNewcomer() {
		return true
	}

	before, after := localityWeights(m.traffic.Before), localityWeights(m.traffic.After)
	for locality, weight := range before {
		if now, stays := after[locality]; stays && now.value != weight.value && !(weight.countsHosts && now.countsHosts) {
			return true
		}
	}
	return false
}

// HasHeavyNewcomer reports whether requests go to a new host or locality that is heavier than every old one of its priority.
func (m Moves) HasHeavyNewcomer() bool {
	heaviest := map[pool]uint32{}
	for _, h := range m.hosts {
		if h.was != nil {
			priority := pool{cluster: h.was.Cluster, priority: h.was.Priority}
			heaviest[priority] = max(heaviest[priority], h.was.Weight, 1)
		}
	}
	for _, h := range m.hosts {
		if old := heaviest[h.region().whole()]; old > 0 && h.was == nil && h.after > 0 && h.now.Weight > old {
			return true
		}
	}

	clear(heaviest)
	before := localityWeights(m.traffic.Before)
	for locality, weight := range before {
		heaviest[locality.whole()] = max(heaviest[locality.whole()], weight.value, 1)
	}
	for locality, weight := range localityWeights(m.traffic.After) {
		_, isOld := before[locality]
		if old := heaviest[locality.whole()]; old > 0 && !isOld && !weight.countsHosts && weight.value > old {
			return true
		}
	}
	return false
}

// whole returns the priority that a pool is a part of.
func (p pool) whole() pool { return pool{cluster: p.cluster, priority: p.priority} }

type localityWeight struct {
	value       uint32 // 0 if it is ignored
	countsHosts bool
}

// localityWeights returns the weights of the localities that get requests.
func localityWeights(r *simulate.Result) map[pool]localityWeight {
	hosts := map[pool]uint32{}
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		hosts[pool{e.Cluster, e.Priority, e.Locality}]++
	}

	weights := map[pool]localityWeight{}
	for _, p := range r.Priorities {
		for _, l := range p.Localities {
			switch key := (pool{p.Cluster, p.Priority, l.LocalityID}); {
			case l.EffectiveWeight > 0:
				weights[key] = localityWeight{value: l.Weight, countsHosts: l.Weight == hosts[key]}
			case l.Share > 0:
				weights[key] = localityWeight{}
			}
		}
	}
	return weights
}
