package diagnose

import (
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

// addClusters opens a ledger for each cluster, from the best source: its statistics, those of Istio, or the counters of its hosts.
func (a *accounts) addClusters() {
	byScope := map[string][]string{} // several clusters can have one alt_stat_name
	var unlisted []string
	for _, name := range a.proxy.clusterNames(a.to) {
		scope := a.to.stats.ScopeName(ofCluster, a.proxy.StatName(name))
		if a.scope(ofCluster, scope).shows(append([]string{completed, serverErrors, limitErrors}, outcomes...)...) {
			byScope[scope] = append(byScope[scope], name)
		} else {
			unlisted = append(unlisted, name)
		}
	}
	for _, scope := range slices.Sorted(maps.Keys(byScope)) {
		a.addCountedCluster(a.scope(ofCluster, scope), byScope[scope])
	}

	byService := map[string][]string{}
	for _, name := range unlisted {
		if service := meshService(name); a.to.stats[admindump.MeshScope][service] != nil {
			byService[service] = append(byService[service], name)
		} else {
			a.addHostCounters(name)
		}
	}

	counted := map[string]bool{}
	for _, names := range byScope {
		counted[meshService(names[0])] = true
	}
	for _, service := range a.to.stats.Names(admindump.MeshScope) {
		isOnlyInMesh := !counted[service] && !a.proxy.narrowed
		if len(byService[service]) > 0 || isOnlyInMesh {
			a.addService(service, byService[service])
		}
	}

	for _, l := range a.clusters {
		a.recordUnsent(l)
	}
	a.limitEffects()
}

func (a *accounts) openCluster(names ...string) *ledger {
	l := &ledger{subject: names[0], kind: admindump.OfCluster, unit: "request", target: fmt.Sprintf("cluster %q", names[0])}
	l.clusters = names
	l.hosts = a.hostsOf(names...)
	a.clusters = append(a.clusters, l)
	return l
}

// addCountedCluster accounts for a cluster by its statistics. Statuses are counted once for each request, by the cluster that
// the route names. The reasons are counted for each attempt, by the cluster that has the host.
func (a *accounts) addCountedCluster(own counts, names []string) {
	responds := own.now(completed, serverErrors, limitErrors) > 0
	if !responds && a.proxy.isMember[names[0]] {
		return
	}

	members := a.proxy.members[names[0]]
	l := a.openCluster(slices.Concat(names, members)...)
	l.stats = own
	for _, member := range members {
		l.stats = append(l.stats, a.scope(ofCluster, a.to.stats.ScopeName(ofCluster, a.proxy.StatName(member)))...)
	}
	if !responds && l.stats.now(http1Count, http2Count, http3Count) == 0 {
		a.countWithoutStatuses(l)
		return
	}

	c := l.stats
	balance := c.of(outcomes...) - own.of(completed, retries) // no statistic counts drops, but they make this negative
	front := a.frontBefore(l.clusters)
	cutOff := max(0, min(c.of(hostReset.stats...)+c.of(timedOut.stats...)-own.of(serverErrors, retries), front.reset))
	left := a.attribute(l, own, cutOff)

	hostErrors := grouping.SumOf(l.hosts, hostCounts.errors) - own.of(retries) // those that have no reason yet
	for _, e := range l.entries {
		if e.blame != nil && e.hostStat != hostRefusals {
			hostErrors -= e.n
		}
	}

	hidesZeroAttempts := c.shows(totalHosts) && own.shows(completed) // usedonly hides a counter that is 0
	showsAttempts := c.shows(attempts) || hidesZeroAttempts
	if showsAttempts && c.now(totalHosts) > 0 {
		drops := min(-balance, left-max(0, hostErrors))
		if !negligible(drops, left) {
			l.record(droppedEarly, take(&left, drops), a.evidence(c, completed, attempts)...)
		}
	}
	switch {
	case a.kind == lifetime && hostErrors > 0:
		l.record(hostAnswered, left, a.evidence(own, serverErrors)...)
	case c.of(attempts) > 0 || !showsAttempts:
		l.recordDerived(hostAnswered, left, a.evidence(own, serverErrors)...)
	default:
		l.recordDerived(unknownReason, left, a.evidence(own, serverErrors)...)
	}

	surplus := max(0, hostErrors-left)
	erred := a.errorsWithStatus200(l, own, surplus)
	l.recordDerived(hostErred, erred)
	l.unexplained = surplus - erred

	uncharged := a.recordUncharged(l, own)
	givenUp := max(0, min(balance-c.of(durationReached)-max(0, c.change(activeAttempts)), front.givenUp))
	l.record(connectFailed, c.of(tcpUnconnected), a.evidence(c, tcpUnconnected)...)
	l.total = max(own.of(completed)+c.of(tcpUnconnected)+uncharged, l.failed()) + givenUp
	l.recordGivenUp(givenUp, a.evidence(front.counts, resetByClient)...)
	l.hidden = own.of(retrySuccesses)
}

// errorsWithStatus200 returns the errors of hosts that no 5xx or retry accounts for, or 0 if the surplus may come from reading
// /stats and /clusters at different times. Only hosts count an error status of gRPC, whichever version of HTTP carries it.
func (a *accounts) errorsWithStatus200(l *ledger, own counts, surplus int64) int64 {
	isStray := surplus < several && negligible(surplus, own.of(completed)) && l.stats.now(http2Count) == 0
	switch {
	case isStray:
		return 0
	case own.of(serverErrors, retries) == 0:
		return surplus
	case a.kind != window, 4*surplus < own.of(serverErrors, retrySuccesses), negligible(surplus, own.of(retries)):
		return 0
	}
	return surplus
}

// attribute records the reasons for a cluster's 5xx statuses and for responses that were cut off, and returns how many have none.
func (a *accounts) attribute(l *ledger, own counts, cutOff int64) (left int64) {
	left = own.of(serverErrors) + cutOff
	byStatus := map[int]*int64{}
	for status, name := range statusCounters {
		byStatus[status] = new(own.of(name) + cutOff)
		if !own.shows(slices.Collect(maps.Values(statusCounters))...) {
			byStatus[status] = new(left)
		}
	}

	unconnected := l.stats.of(unconnectable)
	for _, r := range reasons {
		if r.scope != ofCluster || r.uncharged {
			continue
		}

		n := l.stats.of(r.stats...)
		if r == connectTimedOut && l.connectionsOnlyTimeOut() { // one timeout fails all the requests that wait
			n = unconnected
		}
		if r.hostStat == hostRefusals { // these count connections, some of which no request waited for
			n = take(&unconnected, n)
		}
		// It counts connections too, and one with HTTP/2 carries many requests.
		opened := l.stats.of(http2Count)
		hitMostConnections := opened > 0 && n >= several && 2*n > opened
		if r == protocolViolated && hitMostConnections {
			n = left
		}
		if r.status >= 500 {
			n = take(&left, take(byStatus[r.status], n))
		}

		evidence := a.evidence(l.stats, r.stats...)
		if r.blame != nil {
			evidence = append(evidence, a.evidence(own, retriesRefused)...)
		}
		if main := l.largest(); r == connectFailed && main != nil && main.hostStat == hostRefusals { // those that it has missed
			l.recordDerived(r, n, evidence...)
		} else {
			l.record(r, n, evidence...)
		}
	}
	return left
}

// connectionsOnlyTimeOut reports whether attempts to connect have failed, and timeouts account for all of them.
func (l *ledger) connectionsOnlyTimeOut() bool {
	failed := grouping.SumOf(l.hosts, func(h hostCounts) int64 { return h.of(hostRefusals) })
	return failed > 0 && l.stats.of(connectTimedOut.stats...) >= failed
}

// recordUncharged records the failures whose status the cluster does not count, and returns their number.
func (a *accounts) recordUncharged(l *ledger, own counts) (total int64) {
	for _, r := range reasons {
		if !r.uncharged {
			continue
		}
		n := l.stats.of(r.stats...) - l.stats.of(r.less)
		if r.interrupts { // it ends one attempt
			n -= own.of(retries)
		}
		l.record(r, n, a.evidence(l.stats, r.stats...)...)
		total += max(0, n)
	}
	return total
}

// countWithoutStatuses accounts for the cluster of a TCP or other proxy, and for one of which the page has only some lines.
func (a *accounts) countWithoutStatuses(l *ledger) {
	c := l.stats
	for _, r := range []*reason{noHealthyHost, breakerOpen, inMaintenance} {
		l.record(r, c.of(r.stats...), a.evidence(c, r.stats...)...)
	}
	if refused := a.refusalsOfOtherProxy(l); refused > 0 {
		unsent := l.failed() + c.of(unconnectable) // Redis counts its unsent commands as attempts instead
		l.record(connectFailed, refused)
		l.total = max(c.of(attempts)+unsent, l.failed())
		return
	}
	if c.shows(tcpUnconnected) {
		l.unit = "connection"
		l.record(breakerOpen, c.of(connectionOverflow), a.evidence(c, connectionOverflow)...)
		l.record(connectFailed, c.of(tcpUnconnected), a.evidence(c, tcpUnconnected)...)
		l.hidden = min(c.of(unconnectable)-c.of(tcpUnconnected), c.of(attempts))
		l.total = l.failed() + c.of(attempts)
		return
	}
	unconnected := max(c.of(unconnectable), grouping.SumOf(l.hosts, hostCounts.unconnected))
	l.record(connectFailed, unconnected-c.of(retries), a.evidence(c, unconnectable)...)
	l.total = l.failed() + max(c.of(attempts), grouping.SumOf(l.hosts, hostCounts.ended))
	l.record(hostErred, grouping.SumOf(l.hosts, hostCounts.errors)-c.of(retries))
}

// refusalsOfOtherProxy returns the failed connections of a cluster that only a proxy such as Redis uses. Each has failed a request.
func (a *accounts) refusalsOfOtherProxy(l *ledger) (refused int64) {
	if !a.proxy.usages[l.subject].OnlyOtherProxy() {
		return 0
	}

	for _, h := range l.hosts {
		hasRecovered := a.kind != window && h.now(hostConnected) > 0
		getsRequests := h.inService || l.wasInPanic()
		if getsRequests && !hasRecovered {
			refused += h.of(hostRefusals)
		}
	}
	if refused <= l.stats.of(checksUnheard) { // Redis health checks count as connections too
		return 0
	}
	return refused
}

// addHostCounters accounts for a cluster of which only /clusters is known.
func (a *accounts) addHostCounters(name string) {
	if len(a.to.hosts[name]) == 0 {
		return
	}
	l := a.openCluster(name)
	l.partial = true
	unconnected, turnedAway := grouping.SumOf(l.hosts, hostCounts.unconnected), grouping.SumOf(l.hosts, hostCounts.turnedAway)
	timeouts := grouping.SumOf(l.hosts, hostCounts.timeouts)
	l.record(connectFailed, unconnected)
	l.record(timedOut, timeouts)
	l.record(hostErred, grouping.SumOf(l.hosts, hostCounts.errors)-timeouts)
	l.record(clientGaveUp, grouping.SumOf(l.hosts, hostCounts.ignored))
	l.recordDerived(breakerOpen, turnedAway, Evidence{
		File: a.proxy.fileOf("/clusters"), Name: name + ": rq_error of requests that no host received", Value: a.rise(turnedAway),
	})
	l.total = grouping.SumOf(l.hosts, hostCounts.ended) + unconnected + turnedAway
}

// limitEffects decides how far the failures of each cluster reach clients. Those of a mirror or a control plane do not.
func (a *accounts) limitEffects() {
	front := a.front()
	spare := front.of(answered5xx) + front.reset + front.givenUp
	for _, r := range reasons {
		if r.scope == ofManager && r.status/100 != 4 && r != directError { // that one counts successes too
			spare -= front.of(r.stats...)
		}
	}

	var unclear []*ledger
	for _, l := range a.clusters {
		use := a.proxy.useOf(l.clusters)
		l.limit = use.effect
		switch {
		case use.known:
			spare -= l.failed()
		case a.proxy.IsControlPlane(l.subject):
			l.limit = Warning
		case l.stats.now(externalCount) > 0, l.stats == nil && !l.partial:
			l.limit = Failing
			spare -= l.failed()
		case a.showsManagers() && l.unit == "request" && l.failed() > 0:
			unclear = append(unclear, l)
		}
		// Only a host that works can take a retry.
		if l.partial && a.proxy.retried[l.subject] && l.failed() < l.total {
			l.limit = weaker(l.limit, Possible)
		}
	}

	for _, l := range unclear {
		l.limit = Warning
		if 2*spare >= l.failed() {
			l.limit = Failing
		}
	}
}

func weaker(a, b Effect) Effect {
	if a.atLeast(b) {
		return b
	}
	return a
}
