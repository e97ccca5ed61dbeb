package scenario

import "github.com/edsctl/edsctl/pkg/simulate"

// tolerance absorbs rounding errors, so that a host exactly at its capacity is not overloaded and equal hosts tie.
const tolerance = 1e-9

// level identifies a priority in a result that may span several clusters.
type level struct {
	cluster  string
	priority uint32
}

// isDown reports whether the assignment or a what-if says that an endpoint cannot serve. A DRAINING endpoint still can.
func isDown(e *simulate.Endpoint) bool {
	return e.Unreachable || e.Health == "UNHEALTHY" || e.Health == "TIMEOUT"
}

// Hottest returns the live host with the most traffic, or nil if none has any.
func Hottest(r *simulate.Result) *simulate.HostLoad {
	hottest, _ := hostLoads(r, isDown, 0)
	return hottest
}

// hostLoads finds the hottest host that is not dead, and counts those above a capacity (0 for no limit). If
// endpoints are unreachable, the loads include retries.
func hostLoads(r *simulate.Result, dead func(*simulate.Endpoint) bool, capacity float64) (hottest *simulate.HostLoad, overloaded int) {
	active := map[level]bool{}
	for _, p := range r.Priorities {
		active[level{p.Cluster, p.Priority}] = p.Share > 0
	}
	shares := make(map[string]float64, len(r.Endpoints))
	var top simulate.HostLoad
	total, retried := 0.0, r.Outcome != nil && len(r.Outcome.Detection) > 0
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		load := e.Share
		if retried {
			load = e.Attempts
		}
		// Idle hosts count towards the mean unless they are standing by in an unused priority.
		serving := load > 0 || e.Class == simulate.ClassHealthy && active[level{e.Cluster, e.Priority}]
		if !serving || dead(e) {
			continue
		}
		share := shares[e.Address] + load
		shares[e.Address] = share
		total += load
		if share > top.Share*(1+tolerance) {
			top.Address, top.Share = e.Address, share
		}
	}
	if top.Share == 0 {
		return nil, 0
	}
	for _, share := range shares {
		if capacity > 0 && share*r.RPS > capacity*(1+tolerance) {
			overloaded++
		}
	}
	top.Rate, top.RelativeToMean = top.Share*r.RPS, top.Share*float64(len(shares))/total
	return &top, overloaded
}
