package scenario

import "github.com/edsctl/edsctl/pkg/simulate"

// tolerance absorbs rounding errors, so that a host exactly at its capacity is not overloaded and equal hosts tie.
const tolerance = 1e-9

// level identifies a priority in a result that may span several clusters.
type level struct {
	cluster  string
	priority uint32
}

// IsDead reports whether the assignment or a what-if says that an endpoint cannot serve. A DRAINING endpoint still can,
// unless it has failed.
func IsDead(e *simulate.Endpoint) bool {
	return e.Failed || e.Unreachable || e.Health == "UNHEALTHY" || e.Health == "TIMEOUT"
}

// Hottest returns the live host with the most traffic, or nil if none has any.
func Hottest(r *simulate.Result) *simulate.HostLoad {
	return meterFor(r, 0).loads(r).hottest(r.RPS)
}

// Loads returns the share of each live host, by address.
func Loads(r *simulate.Result) map[string]float64 {
	shares, _ := meterFor(r, 0).measure(r)
	return shares
}

// Overloaded returns the addresses of the hosts that are above a capacity, which may be nil.
func Overloaded(r *simulate.Result, capacity *simulate.Capacity) map[string]bool {
	if capacity == nil {
		return nil
	}

	m, overloaded := meterFor(r, capacity.RPS), map[string]bool{}
	for address, share := range Loads(r) {
		if m.isOverloaded(share * r.RPS) {
			overloaded[address] = true
		}
	}
	return overloaded
}

// meter measures the loads of hosts.
type meter struct {
	capacity float64 // requests per second; 0 for no limit
	retries  bool    // count every attempt
}

// meterFor returns the meter for a result and its failures. Retries count if endpoints are unreachable.
func meterFor(r *simulate.Result, capacity float64) meter {
	return meter{capacity, r.Outcome != nil && len(r.Outcome.Detection) > 0}
}

// loads summarizes the traffic of live hosts.
type loads struct {
	top               simulate.HostLoad
	total             float64
	hosts, overloaded int
}

func (m meter) loads(r *simulate.Result) loads {
	_, summary := m.measure(r)
	return summary
}

func (m meter) isOverloaded(rate float64) bool {
	return m.capacity > 0 && rate > m.capacity*(1+tolerance)
}

// measure returns the share of each live host, and their summary.
func (m meter) measure(r *simulate.Result) (map[string]float64, loads) {
	active := map[level]bool{}
	for _, p := range r.Priorities {
		active[level{p.Cluster, p.Priority}] = p.Share > 0
	}

	shares := make(map[string]float64, len(r.Endpoints))
	var out loads
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		load := e.Share
		if m.retries {
			load = e.Attempts
		}

		// Idle hosts count towards the mean unless they are standing by in an unused priority.
		isIdleButReady := load <= 0 && e.Class == simulate.ClassHealthy && active[level{e.Cluster, e.Priority}]
		serving := load > 0 || isIdleButReady
		if !serving || IsDead(e) {
			continue
		}

		share := shares[e.Address] + load
		shares[e.Address] = share
		out.total += load
		out.top = hotter(out.top, simulate.HostLoad{Address: e.Address, Share: share})
	}

	for _, share := range shares {
		if m.isOverloaded(share * r.RPS) {
			out.overloaded++
		}
	}
	out.hosts = len(shares)
	return shares, out
}

// hotter returns the host with the larger share, or the first if they tie.
func hotter(first, second simulate.HostLoad) simulate.HostLoad {
	if second.Share > first.Share*(1+tolerance) {
		return second
	}
	return first
}

// plus adds the loads of other hosts.
func (l loads) plus(other loads) loads {
	return loads{hotter(l.top, other.top), l.total + other.total, l.hosts + other.hosts, l.overloaded + other.overloaded}
}

// hottest returns the host with the most traffic, or nil if none has any.
func (l loads) hottest(rps float64) *simulate.HostLoad {
	top := l.top
	if top.Share == 0 {
		return nil
	}
	top.Rate, top.RelativeToMean = top.Share*rps, top.Share*float64(l.hosts)/l.total
	return &top
}
