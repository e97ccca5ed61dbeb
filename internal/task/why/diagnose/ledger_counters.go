package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/hoststatus"
)

// reading is the counters of a proxy at one time. The zero value is a proxy that has just started.
type reading struct {
	stats admindump.Stats
	hosts map[string]map[hostID]hostReading // by cluster
	taken time.Time
}

// hostID identifies a host of a cluster across readings.
type hostID struct {
	address string
	older   int // the number of hosts with the same address that were added before it
}

func (id hostID) compare(other hostID) int {
	return cmp.Or(cmp.Compare(id.address, other.address), other.older-id.older)
}

// hostReading is one host in /clusters.
type hostReading struct {
	counters admindump.Scope
	status   *adminv3.HostStatus
}

func newReading(stats []byte) reading {
	return reading{stats: admindump.ParseTraffic(stats, trafficStats()), hosts: map[string]map[hostID]hostReading{}}
}

func (r *reading) addHosts(cluster string, statuses []*adminv3.HostStatus) {
	if len(statuses) == 0 {
		return
	}
	r.hosts[cluster] = map[hostID]hostReading{}
	for address, copies := range hoststatus.CopiesOf(statuses) {
		for i, status := range copies {
			scope := admindump.Scope{}
			for _, stat := range status.GetStats() {
				scope[stat.GetName()] = admindump.Stat{Name: stat.GetName(), Value: strconv.FormatUint(stat.GetValue(), 10)}
			}
			if len(scope) > 0 {
				r.hosts[cluster][hostID{address, len(copies) - 1 - i}] = hostReading{scope, status}
			}
		}
	}
}

// periodKind says which requests a period covers.
type periodKind int

const (
	lifetime periodKind = iota // all, because the proxy was read once
	window                     // those between two readings
	history                    // those before the window
)

// period is the time between two readings.
type period struct {
	kind      periodKind
	from, to  reading
	restarted bool // the proxy did so in the period, so its counters began at 0

	// Set by front.
	all      *front
	troubled []string // the connection managers at which requests were given up or reset

	serving *bool                         // set by isServing
	outages map[[2]string]*localityOutage // by cluster and address; set by outageOf
}

func (p *period) seconds() float64 {
	if p.kind != window {
		return 0
	}
	return p.to.taken.Sub(p.from.taken).Round(100 * time.Millisecond).Seconds()
}

// String completes "requests failed".
func (p *period) String() string {
	switch p.kind {
	case window:
		return fmt.Sprintf("in the last %g s", p.seconds())
	case history:
		return "earlier"
	}
	return "since the proxy started"
}

func (p *period) scope(kind admindump.ScopeKind, name string) counts {
	return counts{{p.from.stats[kind][name], p.to.stats[kind][name]}}
}

// hostCounts are the counters of one host.
type hostCounts struct {
	counts
	hostID
	cluster   string
	status    *adminv3.HostStatus // at the end of the period
	inService bool                // likewise
}

func (p *period) hostsOf(clusters ...string) []hostCounts {
	var hosts []hostCounts
	for _, cluster := range clusters {
		for _, id := range slices.SortedFunc(maps.Keys(p.to.hosts[cluster]), hostID.compare) {
			from, to := p.from.hosts[cluster][id], p.to.hosts[cluster][id]
			health := hoststatus.EffectiveHealth(to.status)
			hosts = append(hosts, hostCounts{
				counts: counts{{from.counters, to.counters}}, hostID: id, cluster: cluster, status: to.status,
				inService: health <= corev3.HealthStatus_HEALTHY || health == corev3.HealthStatus_DEGRADED,
			})
		}
	}
	return hosts
}

// counts are some scopes at both ends of a period. Its methods add them up.
type counts []struct{ from, to admindump.Scope }

// valueOf bounds a statistic, so that sums of the numbers in a damaged page do not overflow.
func valueOf(s admindump.Stat) int64 { return int64(min(s.Count(), 1<<48)) }

// of returns how much counters have risen. One that has fallen was reset, and counts from 0.
func (c counts) of(names ...string) (n int64) {
	for _, scope := range c {
		for _, name := range names {
			from, to := valueOf(scope.from[name]), valueOf(scope.to[name])
			if to < from {
				from = 0
			}
			n += to - from
		}
	}
	return n
}

// now returns the values at the end of the period.
func (c counts) now(names ...string) (n int64) {
	for _, scope := range c {
		for _, name := range names {
			n += valueOf(scope.to[name])
		}
	}
	return n
}

// change returns the difference of gauges, which may be negative.
func (c counts) change(names ...string) int64 {
	n := c.now(names...)
	for _, scope := range c {
		for _, name := range names {
			n -= valueOf(scope.from[name])
		}
	}
	return n
}

// totals returns the same scopes for the time since their counters began.
func (c counts) totals() counts {
	all := make(counts, len(c))
	for i, scope := range c {
		all[i].to = scope.to
	}
	return all
}

// shows reports whether the page has any of the statistics.
func (c counts) shows(names ...string) bool {
	for _, scope := range c {
		if slices.ContainsFunc(names, func(name string) bool { return scope.to[name].Name != "" }) {
			return true
		}
	}
	return false
}

// The counters and gauges of a host in /clusters.
const (
	hostRequests    = "rq_total"
	hostSuccesses   = "rq_success"
	hostErrorCount  = "rq_error"
	hostTimeouts    = "rq_timeout"
	hostActive      = "rq_active"
	hostPending     = "rq_pending_active"
	hostConnections = "cx_total"
	hostRefusals    = "cx_connect_fail"
	hostConnected   = "cx_active"
)

// ended returns the requests that reached the host and are no longer open.
func (h hostCounts) ended() int64 {
	if !h.shows(hostRequests) {
		return h.of(hostSuccesses) + max(0, h.of(hostErrorCount)-h.of(hostRefusals))
	}
	return max(h.of(hostRequests)-h.change(hostActive), h.of(hostSuccesses))
}

// errors returns the requests that reached the host and failed. rq_error also counts those that got no connection, and some
// that a circuit breaker refused.
func (h hostCounts) errors() int64 {
	return max(0, min(h.of(hostErrorCount)-h.of(hostRefusals), h.ended()-h.of(hostSuccesses)))
}

// unconnected returns the requests that got no connection. Several can wait for one attempt.
func (h hostCounts) unconnected() int64 {
	if h.of(hostRefusals) == 0 {
		return 0
	}
	return max(h.of(hostRefusals), h.of(hostErrorCount)-h.errors())
}

// unaccepted returns the attempts to connect that have failed or, if the host has had no request, may still be under way.
func (h hostCounts) unaccepted() int64 {
	switch {
	case !h.shows(hostRequests), h.of(hostRequests) > 0:
		return h.of(hostRefusals)
	case h.now(hostRequests) == 0, h.now(hostPending) > 0: // so its open connections are attempts, however old
		return max(h.of(hostConnections), h.unusedConnections())
	}
	return max(h.of(hostConnections), h.of(hostRefusals))
}

// unusedConnections returns the open connections of a host in service that has had no request in the period. Envoy counts a
// connection from the start of the attempt, so they are either idle or not accepted yet.
func (h hostCounts) unusedConnections() int64 {
	isUsed := h.of(hostRequests) > 0 || h.now(hostActive) > 0
	if !h.inService || !h.shows(hostRequests) || isUsed {
		return 0
	}
	return h.now(hostConnected)
}

// turnedAway returns the errors for which the host is not to blame, because a circuit breaker refused the request.
func (h hostCounts) turnedAway() int64 {
	return max(0, h.of(hostErrorCount)-h.errors()-h.unconnected())
}

func (h hostCounts) timeouts() int64 { return min(h.of(hostTimeouts), h.errors()) }

// unanswered returns the requests that ended without a result, as when the client gives up.
func (h hostCounts) unanswered() int64 { return h.ended() - h.of(hostSuccesses) - h.errors() }

// ignored returns the unanswered requests of a host that answers no other. Its counters alone do not tell them from cancelled
// streams and TCP connections, unless it has answered before and they are several.
func (h hostCounts) ignored() int64 {
	if h.now(hostSuccesses) == 0 || h.of(hostSuccesses) > 0 || h.unanswered() < several {
		return 0
	}
	return h.unanswered()
}

// sinceStart returns the counters of the host since it was added.
func (h hostCounts) sinceStart() hostCounts {
	h.counts = h.totals()
	return h
}

// attempts returns the failures among all attempts on the host. Those that clients gave up count only for that reason.
func (h hostCounts) attempts(r *reason) sample {
	s := sample{h.errors() + h.unconnected(), h.ended() + h.unconnected()}
	if r == clientGaveUp {
		s.failed += h.unanswered()
	}
	return s
}

// held returns the open requests of a host that has had some for the whole period and has finished none.
func (h hostCounts) held() int64 {
	open := h.now(hostActive, hostPending)
	if open == h.change(hostActive, hostPending) || h.ended()+h.of(hostErrorCount) > 0 {
		return 0
	}
	return open
}
