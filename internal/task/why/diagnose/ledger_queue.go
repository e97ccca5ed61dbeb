package diagnose

import (
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/failover"
)

const fixConnectionLimit = "raise max_connections in the cluster's circuit_breakers; in Istio, connectionPool.tcp.maxConnections"

// waitsForResponse reports whether a reason may also end a request that waits for a connection.
func (r *reason) waitsForResponse() bool { return r == timedOut || r == clientGaveUp }

// queuesRequests reports whether requests wait for a connection because the cluster has as many as it may. Attempts to
// connect count too, so the limit is no cause while these fail.
func (a *accounts) queuesRequests(l *ledger) bool {
	if l.stats.of(unconnectable) > 0 || grouping.SumOf(l.hosts, hostCounts.unconnected) > 0 {
		return false
	}
	if l.stats != nil {
		return l.stats.of(connectionOverflow) > 0
	}
	now := func(name string) int64 {
		return grouping.SumOf(l.hosts, func(h hostCounts) int64 { return h.now(name) })
	}
	limit, known := a.proxy.connectionLimit(l.subject)
	return known && now(hostConnected) >= limit && now(hostPending) > 0
}

// connectionLimit returns the max_connections that a cluster or the static runtime sets.
func (p *proxy) connectionLimit(cluster string) (limit int64, known bool) {
	if !p.knowsSettings(cluster) {
		return 0, false
	}

	const priority = corev3.RoutingPriority_DEFAULT
	r := p.resource(cluster)
	configured := failover.Thresholds(r.Cluster.Message, priority).GetMaxConnections()
	value := failover.Limit(r.Cluster.Message, priority, "max_connections", configured, r.Surroundings().Runtime())
	return int64(value.GetValue()), value != nil
}

// recordUnsent gives their own reason to the requests whose time was up before they had a connection.
func (a *accounts) recordUnsent(l *ledger) {
	if a.queuesRequests(l) {
		l.record(queuedTooLong, l.takeUnsent(), a.queueEvidence(l)...)
	} else if r := l.reasonForUnsent(); r != nil {
		l.record(r, l.takeUnsent(), a.evidence(l.stats, cancelled)...)
	}
}

// reasonForUnsent returns why requests got no connection in time, or nil if nothing shows that a host was to blame.
func (l *ledger) reasonForUnsent() *reason {
	if l.stats.of(cancelled) == 0 {
		return nil
	}

	suspects := len(l.blamed(hostCounts.unusedConnections))
	noneSent := l.stats.shows(attempts) && l.stats.of(attempts) == 0
	switch {
	case grouping.SumOf(l.hosts, hostCounts.unaccepted) > 0:
		return neverConnected
	case suspects == 1:
		return stillConnecting
	case suspects > 1, noneSent: // it names no host, because some may only be idle
		return neverConnected
	}
	return nil
}

// takeUnsent removes the requests that never reached a host from the entries that blame a slow one, and returns their number.
func (l *ledger) takeUnsent() (n int64) {
	neverSent := l.stats.of(cancelled)
	for _, e := range l.entries {
		switch {
		case !e.waitsForResponse():
		case l.stats == nil:
			n += take(&e.n, e.n-grouping.SumOf(l.hosts, e.blame))
		default:
			n += take(&e.n, take(&neverSent, e.n))
		}
	}
	l.entries = slices.DeleteFunc(l.entries, func(e *entry) bool { return e.n == 0 })
	return n
}

func (a *accounts) queueEvidence(l *ledger) []Evidence {
	evidence := append(a.evidence(l.stats, connectionOverflow, cancelled), a.hostEvidence(l.hosts, hostConnected)...)
	if limit, known := a.proxy.connectionLimit(l.subject); known {
		evidence = slices.Insert(evidence, 0, Evidence{File: a.proxy.Name, Name: "max_connections", Value: fmt.Sprint(limit)})
	}
	return evidence
}

// mentionQueue completes a cause about slow hosts whose requests had to wait for a connection first.
func (a *accounts) mentionQueue(c *Cause, l *ledger) {
	c.Message += "; requests also wait in the queue behind max_connections, which uses up their time"
	c.Fix = fixConnectionLimit + "; if that does not help, " + c.Fix
	c.Evidence = append(c.Evidence, a.queueEvidence(l)...)
}

// fixForBreaker names the threshold that refuses the requests of a cluster, as far as its statistics show.
func fixForBreaker(l *ledger) string {
	switch {
	case l.stats.of(activeOverflow) > l.stats.of(pendingOverflow):
		return "raise max_requests in the cluster's circuit_breakers; in Istio, connectionPool.http.http2MaxRequests"
	case l.stats.of(connectionOverflow) > 0:
		return fixConnectionLimit
	case l.stats.of(pendingOverflow) > 0 && l.stats.shows(activeOverflow): // older versions count max_requests here too
		return "raise max_pending_requests in the cluster's circuit_breakers; in Istio, connectionPool.http.http1MaxPendingRequests"
	}
	return breakerOpen.fix
}
