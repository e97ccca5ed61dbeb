package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// blamed returns the hosts that have a part in a failure, the worst first.
func (l *ledger) blamed(part func(hostCounts) int64) []hostCounts {
	if part == nil {
		return nil
	}
	hosts := slices.DeleteFunc(slices.Clone(l.hosts), func(h hostCounts) bool { return part(h) <= 0 })
	slices.SortStableFunc(hosts, func(x, y hostCounts) int { return cmp.Compare(part(y), part(x)) })
	return hosts
}

// wasInPanic reports whether requests of the period went to hosts regardless of their health, and some are still unhealthy.
func (l *ledger) wasInPanic() bool {
	return l.stats.of(chosenInPanic) > 0 && l.stats.now(healthyHosts) < l.stats.now(totalHosts)
}

func (c *Cause) blame(r *reason, hosts []hostCounts) {
	c.counts = r
	if len(hosts) > 0 {
		c.host = hosts[0].address
	}
	for _, h := range hosts {
		c.blamed = append(c.blamed, h.address)
	}
}

func nameHosts(hosts []hostCounts) string {
	var addresses []string
	for _, copies := range grouping.By(hosts, func(h hostCounts) string { return h.address }) {
		addresses = append(addresses, copies[0].address)
	}
	return cmp.Or(phrase.List(addresses, phrase.Few), "a host")
}

func (a *accounts) hostEvidence(hosts []hostCounts, stats ...string) []Evidence {
	var out []Evidence
	for _, h := range hosts[:min(len(hosts), maxEvidence)] {
		for _, stat := range stats {
			value := a.rise(h.of(stat))
			if stat == hostActive || stat == hostPending || stat == hostConnected {
				value = fmt.Sprint(h.now(stat))
			}
			if strings.TrimPrefix(value, "+") != "0" {
				out = append(out, Evidence{File: a.proxy.fileOf("/clusters"), Name: h.cluster + "::" + h.address + "::" + stat, Value: value})
			}
		}
	}
	return out
}

// addEntry adds the failures of one reason to the cause that explains them, or as a cause of their own.
func (a *auditor) addEntry(l *ledger, e *entry, effect Effect) {
	if a.mayBeOfRemovedHosts(l, e) {
		a.addFailuresOfRemovedHosts(l, e, effect)
		return
	}

	blamed := l.blamed(e.blame)
	mayCountAsSuccess := e.blame != nil && e.hostStat != hostRefusals // as a response that is cut off does
	if len(blamed) == 0 && len(l.hosts) == 1 && mayCountAsSuccess {
		blamed = l.hosts
	}
	parts := grouping.By(blamed, a.outageOf)
	if len(parts) <= 1 || a.explanation(l, e) != nil {
		a.addFailures(l, e, effect, blamed)
		return
	}
	for _, part := range a.divide(l, e, parts) {
		a.addFailures(l, part.entry, weaker(effect, part.limit), part.hosts)
		e.cause = cmp.Or(e.cause, part.cause)
	}
}

// addFailures is addEntry for the failures of some hosts.
func (a *auditor) addFailures(l *ledger, e *entry, effect Effect, blamed []hostCounts) {
	evidence := slices.Concat(a.warningsAboutBlamed(blamed), a.hostEvidence(blamed, e.hostStat), e.evidence)
	c := a.explanation(l, e)
	joined := c != nil
	if a.kind == history && a.isReportedNow(l, e) {
		return
	}

	if !joined {
		c = a.newCause(l, e, effect, nameHosts(blamed))
		c.outage = a.commonOutage(blamed)
		c.blame(e.reason, blamed)
	}
	e.cause = c
	c.absorb(&Cause{Effect: effect, Evidence: evidence})

	switch {
	case joined && e.reason == authzFailed && c.stage == atResponse:
		c.Message += "; it is the authorization service, and clients are refused if their call to it fails"
	case joined:
	case l.limit == Warning && !a.proxy.IsControlPlane(l.subject):
		c.Message += "; clients do not notice, as with a mirror or a filter that fails open"
	case e.waitsForResponse() && a.queuesRequests(l):
		a.mentionQueue(c, l)
	case len(blamed) == 0 && a.mayBeOfRemovedHosts(l, e): // there is no host to eject
	case c.outage != nil: // ejection must make room for the failing hosts of other localities too
		a.lookPastHosts(c, l, e.reason, l.blamed(e.blame))
	case e.weight == provenOutage || e == l.largest():
		a.lookPastHosts(c, l, e.reason, blamed)
	}
	if e.reason == noHealthyHost && !joined && l.stats.shows(healthyHosts) {
		stat := l.stats[0].to[healthyHosts]
		c.Evidence = append(c.Evidence, Evidence{File: a.proxy.fileOf("/stats"), Name: stat.Name, Value: stat.Value})
	}

	if a.kind == lifetime && !joined {
		c.counted = true
	}
	switch {
	case c.Measured == nil:
		c.Measured = &Measurement{Failed: e.n, Total: l.total, Seconds: a.seconds(), ledger: l, period: a.period, reason: e.reason, joined: joined}
		c.Measured.tooFew = e.weight == inconclusive && l.weight != provenOutage
	case c.Measured.ledger == l:
		c.Measured.Failed += e.n
	}
}

// explanation returns the cause from the configuration and the state of the proxy that accounts for an entry, or nil.
func (a *auditor) explanation(l *ledger, e *entry) *Cause {
	var found []*Cause
	for _, name := range l.clusters {
		if c := a.find(a.proxy.Name, admindump.OfCluster, name, e.explained...); c != nil && canExplain(c) {
			found = append(found, c)
		}
	}
	for _, c := range a.beforeClusters {
		if l.kind == "" && a.explainsListener(c, e) {
			found = append(found, c)
		}
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// canExplain excludes a rejected or pending update of a cluster that still has hosts, and the causes that counters gave.
func canExplain(c *Cause) bool {
	return c.stage != atResponse && (c.stage >= atRoute || c.Effect != NotApplied)
}

func (a *auditor) explainsListener(c *Cause, e *entry) bool {
	called := c.kind == admindump.OfCluster && a.proxy.uses[c.Subject].called
	switch {
	case e.reason == authzFailed:
		return called && c.Effect == Failing
	case !slices.Contains(e.explained, c.Code) || c.stage == atResponse:
		return false
	case e.code == noRoute:
		return c.kind == admindump.OfRoutes && c.Effect == Failing
	}
	return (c.kind == admindump.OfCluster) == (c.Code == clusterMissing) && !called
}

func (a *auditor) newCause(l *ledger, e *entry, effect Effect, hosts string) *Cause {
	c := &Cause{
		Code: e.code, Effect: effect, Subject: l.subject, Message: e.about(hosts), Fix: e.fix,
		kind: l.kind, stage: atResponse, proxy: a.proxy.Name,
	}

	switch {
	case e.reason == noHealthyHost && a.proxy.findsHostsLate(l.subject):
		c.Message = "they had no original destination, from which the cluster takes its host"
		c.Fix = "redirect the connections to a listener with the original_dst listener filter, or set use_http_header in the cluster"
	case e.reason == breakerOpen:
		c.Fix = fixForBreaker(l)
	case e.reason == timedOut && a.proxy.IsControlPlane(l.subject) && !a.proxy.uses[l.subject].known: // only a poll has a timeout
		c.Message = pollTimedOut.about(hosts)
		c.Fix = pollTimedOut.fix
	case e.reason == timedOut && 2*l.stats.of(tryTimeouts) > l.stats.of(timedOut.stats...):
		c.Fix = "raise per_try_timeout in the route's retry_policy, or make the host faster"
	case e.reason == timedOut && l.stats.shows(completed) && l.stats.of(serverErrors) == 0:
		c.Message = responseCut.about(hosts)
		c.Fix = responseCut.fix
	case e.blame != nil && l.wasInPanic() && a.find(a.proxy.Name, l.kind, l.subject, panicMode) == nil:
		c.Message += "; the cluster or a subset of it was in panic, in which unhealthy hosts get requests too"
		c.Evidence = a.evidence(l.stats, chosenInPanic)
	}

	if e.reason == connectTimedOut && a.acceptSomeConnections(l.blamed(e.blame)) {
		c.Fix += "; or raise connect_timeout"
	}

	switch {
	case effect != Possible:
	case e.weight != provenOutage:
		c.Message += "; most attempts to connect have failed and none is open, so it may have just gone down"
		c.gap = Gap{"whether requests fail now", a.proxy.watchCommand()}
	case l.partial && a.proxy.retried[l.subject]:
		c.Message += "; retries may have hidden that from clients"
		c.gap = Gap{"whether the retries succeed, which the counters of hosts do not show", saveAccessLog}
	}

	a.Causes = append(a.Causes, c)
	return c
}

// acceptSomeConnections reports whether each host serves some requests. Totals do not show that, since it may have gone since.
func (p *period) acceptSomeConnections(hosts []hostCounts) bool {
	return p.kind == window && len(hosts) > 0 && grouping.Every(hosts, func(h hostCounts) bool { return h.of(hostSuccesses) > 0 })
}

// addHidden warns of the failed attempts that retries have made up for.
func (a *auditor) addHidden(l *ledger) {
	if l.hidden <= 0 {
		return
	}

	reported := slices.DeleteFunc(slices.Clone(l.entries), func(e *entry) bool { return e.code != hostFailing || e.cause == nil })
	blamed := l.blamed(func(h hostCounts) int64 {
		if slices.ContainsFunc(reported, func(e *entry) bool { return e.blame(h) > 0 }) {
			return 0
		}
		return h.errors() + h.unconnected()
	})
	if len(blamed) == 0 && len(reported) > 0 {
		return
	}

	c := Cause{
		Code: hostErrors, Effect: Warning, Subject: l.subject, kind: l.kind, stage: atResponse, proxy: a.proxy.Name,
		counted: a.kind == lifetime,
		Message: fmt.Sprintf("%s to %s failed on %s %s, and succeeded on a retry",
			escape.Count(int(l.hidden), l.unit), l.target, nameHosts(blamed), a.period),
		Evidence: slices.Concat(a.warningsAboutBlamed(blamed), a.hostEvidence(blamed, hostRefusals, hostErrorCount), a.evidence(l.stats, retrySuccesses)),
		Fix:      "repair or remove the host",
	}
	c.outage = a.commonOutage(blamed)

	r := hostAnswered
	if grouping.SumOf(blamed, hostCounts.unconnected) > grouping.SumOf(blamed, hostCounts.errors) {
		r = connectFailed
	}
	c.blame(r, blamed)
	a.lookPastHosts(&c, l, r, blamed)

	if a.kind != history || a.isOnlySignOfShortEjections(l, &c) {
		a.add(c)
	}
}

// isOnlySignOfShortEjections reports whether earlier retries are worth a cause, because they will recur when an ejection ends.
func (a *auditor) isOnlySignOfShortEjections(l *ledger, retried *Cause) bool {
	now := cmp.Or(a.present.ledgerLike(l), &ledger{})
	return retried.toEject != "" && now.hidden <= 0
}

// addCancelled warns if clients give up many requests although the hosts respond.
func (a *auditor) addCancelled(l *ledger) {
	if a.kind == history || l.limit == Warning || !(sample{l.cancelled.n, l.total}).reaches(failingPercent) {
		return
	}
	a.add(Cause{
		Code: noResponse, Effect: Warning, Subject: l.subject, kind: l.kind, stage: atResponse, proxy: a.proxy.Name,
		counted: a.kind == lifetime,
		Message: fmt.Sprintf("clients gave up %d of %s to %s before a response %s",
			l.cancelled.n, escape.Count(int(l.total), l.unit), l.target, a.period),
		Evidence: l.cancelled.evidence, Fix: fixCancelled,
	})
}

// addHeld adds the requests that wait for a host which responds to none. They have not failed yet, and a long poll looks the same.
func (a *auditor) addHeld(l *ledger) {
	if a.kind != window || l.unit != "request" || l.weight == provenOutage {
		return
	}
	n := a.held(l.hosts, l.stats)
	if l.limit == Warning || !(sample{n, n + l.total}).reaches(failingPercent) {
		return
	}
	blamed := l.blamed(hostCounts.held)
	c := Cause{
		Code: noResponse, Effect: Possible, Subject: l.subject, kind: l.kind, stage: atResponse, proxy: a.proxy.Name,
		Message: fmt.Sprintf("%s finished no request %s, and %d to %s still wait for a response",
			nameHosts(blamed), a.period, n, l.target),
		Evidence: a.hostEvidence(blamed, hostActive, hostPending), Fix: fixSilentHost,
		gap:    Gap{"whether the requests that wait will get a response", observeLonger},
		outage: a.commonOutage(blamed),
	}
	if a.queuesRequests(l) {
		a.mentionQueue(&c, l)
	} else if grouping.Every(blamed, func(h hostCounts) bool { return h.now(hostActive) == 0 }) {
		c.Message = fmt.Sprintf("%s accepted no connection %s, and %s to %s must still wait for one",
			nameHosts(blamed), a.period, escape.Count(int(n), l.unit), l.target)
		c.Fix = neverConnected.fix
	}
	a.add(c)
}
