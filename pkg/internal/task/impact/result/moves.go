package result

import (
	"cmp"
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Moves are the shares of the destinations of some traffic before and after a change. A new host that takes the place of
// an old one is the same destination.
type Moves struct {
	hosts []hostMove
	// elsewhere is the sum of the absolute changes of the shares that reach no known host.
	elsewhere float64
}

// hostMove has the versions of a host, one of which may be nil, and their shares.
type hostMove struct {
	was, now      *simulate.Endpoint
	before, after float64
}

// pool is a priority of a cluster, or a part of it.
type pool struct {
	cluster  string
	priority uint32
	locality simulate.LocalityID
}

func priorityOf(e *simulate.Endpoint) pool { return pool{cluster: e.Cluster, priority: e.Priority} }

func regionOf(e *simulate.Endpoint) pool {
	return pool{e.Cluster, e.Priority, simulate.LocalityID{Region: e.Locality.Region}}
}

func localityOf(e *simulate.Endpoint) pool { return pool{e.Cluster, e.Priority, e.Locality} }

// MovesOf pairs the old destinations of some traffic with the new ones.
func MovesOf(t *diff.Traffic) Moves {
	m := Moves{hosts: make([]hostMove, 0, len(t.After.Endpoints)), elsewhere: movedElsewhere(t)}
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
	m.join(localityOf, func(h *hostMove) bool { return h.now == nil })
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

// withSuccessors also lets a new host take the place of a drained one, and of one in another zone of its region.
func (m Moves) withSuccessors() Moves {
	m.hosts = slices.Clone(m.hosts)
	m.join(regionOf, (*hostMove).hasLeft)
	return m
}

func (h *hostMove) hasLeft() bool {
	if h.now == nil {
		return true
	}
	return hostload.IsDown(h.now.Health) && h.after == 0
}

// join gives each new host the past of one host that has left its pool, the busiest to the busiest.
func (m *Moves) join(poolOf func(*simulate.Endpoint) pool, hasLeft func(*hostMove) bool) {
	removed := map[pool][]*hostMove{}
	added := map[pool][]*hostMove{}
	for i := range m.hosts {
		switch h := &m.hosts[i]; {
		case h.before > 0 && hasLeft(h):
			removed[poolOf(h.was)] = append(removed[poolOf(h.was)], h)
		case h.was == nil && h.after > 0:
			added[poolOf(h.now)] = append(added[poolOf(h.now)], h)
		}
	}
	busiestFirst := func(a, b *hostMove) int { return cmp.Compare(b.before+b.after, a.before+a.after) }
	for key, old := range removed {
		successors := added[key]
		slices.SortStableFunc(old, busiestFirst)
		slices.SortStableFunc(successors, busiestFirst)
		for i, h := range successors[:min(len(successors), len(old))] {
			h.was = old[i].was
			h.before = old[i].before
			old[i].before = 0
		}
	}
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

// additions returns the indexes of the new hosts that resemble a neighbour which served before: one of their region with at
// least their share, or one of their locality with at least their weight.
func (m Moves) additions() (indexes []int) {
	if !slices.ContainsFunc(m.hosts, func(h hostMove) bool { return h.was == nil }) {
		return nil
	}
	shares := map[pool]float64{}
	weights := map[pool]uint32{}
	for _, h := range m.hosts {
		if h.before > 0 && h.after > 0 {
			shares[regionOf(h.now)] = max(shares[regionOf(h.now)], h.after)
			weights[localityOf(h.now)] = max(weights[localityOf(h.now)], h.now.Weight, 1)
		}
	}
	for i, h := range m.hosts {
		if h.was != nil || h.after == 0 {
			continue
		}
		if h.after <= shares[regionOf(h.now)]+Negligible || max(h.now.Weight, 1) <= weights[localityOf(h.now)] {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// concentrated is the total without what the additions take from their neighbours. They do not make up for hosts that are
// drained or removed, nor for a move to another cluster or priority.
func (m Moves) concentrated() float64 {
	additions := m.additions()
	if len(additions) == 0 {
		return m.Total()
	}
	gained := m.Total()
	for _, i := range additions {
		gained -= m.hosts[i].after
	}
	emptied := 0.0
	for _, h := range m.hosts {
		if h.after == 0 {
			emptied += h.before
		}
	}
	return RoundShare(max(gained, emptied, m.between(priorityOf)))
}

// between is the share that moves from one pool to another.
func (m Moves) between(poolOf func(*simulate.Endpoint) pool) float64 {
	deltas := map[pool]float64{}
	for _, h := range m.hosts {
		if h.was != nil {
			deltas[poolOf(h.was)] -= h.before
		}
		if h.now != nil {
			deltas[poolOf(h.now)] += h.after
		}
	}
	sum := m.elsewhere
	for _, delta := range deltas {
		sum += math.Abs(delta)
	}
	return RoundShare(sum / 2)
}

// BetweenRegions is the share that moves to another cluster, priority or region. A host counts for its former priority, so
// that promoting a standby is such a move. Like a new host, a host that returns from being drained takes its part from all
// regions, which does not count.
func (m Moves) BetweenRegions() float64 {
	m.hosts = slices.Clone(m.hosts)
	for i, h := range m.hosts {
		if h.was != nil && h.now != nil {
			m.hosts[i].now = new(*h.now)
			m.hosts[i].now.Priority = h.was.Priority
		}
	}
	moved := m.lostByRegions()
	for i, h := range m.hosts {
		if h.was != nil && h.before == 0 && hostload.IsDown(h.was.Health) {
			m.hosts[i].was = nil
		}
	}
	return max(min(moved, m.withoutAdditions().lostByRegions()), m.between(priorityOf))
}

// lostByRegions is the share that regions lose. While a region still serves, that leaves out what its drained and removed
// hosts had, which all remaining hosts divide.
func (m Moves) lostByRegions() float64 {
	served := map[pool]float64{}
	for _, h := range m.hosts {
		if h.now != nil {
			served[regionOf(h.now)] += h.after
		}
	}
	due := map[pool]float64{}
	for _, h := range m.hosts {
		if h.was == nil {
			continue
		}
		if region := regionOf(h.was); !h.hasLeft() || served[region] == 0 {
			due[region] += h.before
		}
	}
	lost := 0.0
	for region, share := range due {
		lost += max(0, share-served[region])
	}
	return RoundShare(lost)
}

// withoutAdditions returns the shares as they would be if the other hosts of each priority kept what the additions take.
func (m Moves) withoutAdditions() Moves {
	m.hosts = slices.Clone(m.hosts)
	taken := map[pool]float64{}
	for _, i := range m.additions() {
		taken[priorityOf(m.hosts[i].now)] += m.hosts[i].after
		m.hosts[i].after = 0
	}
	left := map[pool]float64{}
	for _, h := range m.hosts {
		if h.after > 0 {
			left[priorityOf(h.now)] += h.after
		}
	}
	for i, h := range m.hosts {
		if h.after > 0 {
			m.hosts[i].after *= 1 + taken[priorityOf(h.now)]/left[priorityOf(h.now)]
		}
	}
	return m
}
