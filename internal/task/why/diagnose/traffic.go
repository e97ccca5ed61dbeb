package diagnose

import (
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// readCounters sets the period by which a proxy is judged.
func (p *proxy) readCounters(x *Observation) {
	switch {
	case x != nil && x.restarted:
		p.period = &period{kind: window, from: reading{taken: x.first.taken}, to: x.last, restarted: true}
	case x != nil && !x.last.taken.IsZero():
		p.period = &period{kind: window, from: x.first, to: x.last}
	case x != nil && !x.first.taken.IsZero():
		p.period = &period{to: x.first}
	default:
		var stats []byte
		if p.Pages != nil {
			stats = p.Pages.Stats.Data
		}
		p.period = &period{to: newReading(stats)}
		for _, r := range p.Resources {
			p.period.to.addHosts(r.ClusterName(), r.Hosts)
		}
	}
}

// clusterCounts returns the statistics of a cluster.
func (p *proxy) clusterCounts(name string) counts {
	return p.period.scope(ofCluster, p.period.to.stats.ScopeName(ofCluster, p.StatName(name)))
}

// addTraffic adds the failures that running proxies have counted, and weighs the causes from their configuration against them.
// It returns an error for each proxy that stopped answering.
func (d *diagnosis) addTraffic() (err error) {
	for _, configured := range d.inv.Proxies() {
		if p := d.proxies[configured.File]; p != nil {
			p.addRoutes(configured.Deployment)
		}
	}

	assignments := map[string]map[string]*workspace.Assignment{}
	for i, a := range d.inv.Assignments {
		if assignments[a.File] == nil {
			assignments[a.File] = map[string]*workspace.Assignment{}
		}
		assignments[a.File][a.ClusterName()] = &d.inv.Assignments[i]
	}

	for _, f := range d.inv.Files {
		p := d.proxies[f.Name]
		if p == nil {
			continue
		}
		if x := d.Observed[p.Name]; x != nil && x.err != nil {
			err = errors.Join(err, fmt.Errorf("%s: reading its counters: %w", p.Name, x.err))
		}

		d.addClusterStats(p)
		d.joinFilePredictions(p)
		now, before := accountsOf(p, p.period)
		present := &auditor{diagnosis: d, accounts: now, assignments: assignments[p.Name]}
		present.audit()
		present.summarize()
		if before != nil {
			past := &auditor{diagnosis: d, accounts: before, present: now, assignments: assignments[p.Name]}
			past.audit()
		}
	}
	return err
}

// auditor turns the ledgers of a period into causes.
type auditor struct {
	*diagnosis
	*accounts
	present     *accounts                        // if the period is history
	assignments map[string]*workspace.Assignment // of the proxy, by cluster
	// beforeClusters has the causes that may explain the failures of a listener, once the clusters have been audited.
	beforeClusters []*Cause
	rare           []pastFailure
}

func (a *auditor) audit() {
	for _, l := range a.clusters {
		if a.proxy.hidesServer(l.subject) {
			continue
		}
		// The name of a service or an aggregate cluster stands for its clusters.
		a.examined[l.subject] = a.examined[l.subject] || slices.ContainsFunc(l.clusters, func(name string) bool { return a.examined[name] })
		predictions := a.doubtPredictions(l)
		a.addEntries(l)
		a.addCountedPanic(l)
		a.subordinatePanic(l)
		a.weighUnconfirmed(l, predictions)
		a.addHidden(l)
		a.addHeld(l)
		a.addCancelled(l)
		a.addSilentHosts(l)
	}

	a.beforeClusters = slices.DeleteFunc(slices.Clone(a.Causes), func(c *Cause) bool {
		ofRoutedCluster := c.kind == admindump.OfCluster && c.Code != clusterMissing && !a.proxy.uses[c.Subject].called
		return c.proxy != a.proxy.Name || ofRoutedCluster
	})
	for _, l := range a.listeners {
		if a.asksAboutListener(l) {
			a.addEntries(l)
			a.addExpired(l)
		}
	}
	a.addRareFailures()

	if a.kind == window {
		a.markWatched()
	}
}

// markWatched marks the causes that the proxy's responses or counters have shown.
func (a *auditor) markWatched() {
	for _, c := range a.Causes {
		isFromTraffic := c.stage == atResponse || c.Measured != nil
		if c.proxy == a.proxy.Name && isFromTraffic {
			c.watched = true
		}
	}
}

func (a *auditor) asksAboutListener(l *ledger) bool {
	if a.Request != nil {
		return l.listener == "" || slices.Contains(a.path.resources, l.listener)
	}
	return !a.narrowed() && !a.proxy.narrowed
}

func (a *auditor) addEntries(l *ledger) {
	if !a.matters(l) {
		a.collectRareFailures(l)
		return
	}
	for _, e := range l.entries {
		effect := e.weight.effect()
		switch {
		case e.of != nil:
			if e.of.cause != nil {
				e.of.cause.raise(weaker(effect, e.of.limit))
			}
			continue
		case e.perRoute && a.Request != nil && l.kind == "":
			continue
		}
		e.limit = l.limit
		switch {
		case a.kind == window:
		case l.limit == Warning && a.isOver(l, e): // such as a control plane that started after the proxy
			continue
		case a.kind == history, a.isOver(l, e):
			e.limit = Warning
		default:
			effect = stronger(effect, a.stillFails(l, e))
		}
		a.addEntry(l, e, weaker(effect, e.limit))
	}
}

// matters reports whether the failures of a ledger are worth a cause. A few are not if they are past or reach no client.
func (a *auditor) matters(l *ledger) bool {
	many := l.weight == provenOutage
	switch {
	case l.failed() == 0:
		return false
	case many || l.limit == Warning:
		return many
	case a.kind != history:
		return true
	}
	return a.isIdleNow(l)
}

// isIdleNow reports whether the window has no request for a ledger of the time before it.
func (a *auditor) isIdleNow(l *ledger) bool {
	now := a.present.ledgerLike(l)
	return now == nil || now.total == 0
}

func (a *accounts) ledgerLike(other *ledger) *ledger {
	if a.bySubject == nil {
		a.bySubject = map[[2]string]*ledger{}
		for _, l := range slices.Concat(a.clusters, a.listeners) {
			a.bySubject[[2]string{l.subject, l.target}] = l
		}
	}
	return a.bySubject[[2]string{other.subject, other.target}]
}

// isOver reports whether gauges show that a failure from the proxy's lifetime has ended.
func (a *auditor) isOver(l *ledger, e *entry) bool {
	switch {
	case e.reason == inMaintenance: // whether it may last is judged from the runtime
		return true
	case e.reason == noHealthyHost:
		return l.stats.now(healthyHosts) > 0 && l.stats.now(activeSubsets) == 0 && !a.proxy.findsHostsLate(l.subject)
	case len(l.hosts) == 0:
		return e.hostStat == hostRefusals && l.stats.now(totalHosts) == 1 && l.stats.now(activeAttempts) > 0
	}

	blamed := l.blamed(e.blame)
	return len(blamed) > 0 && grouping.Every(blamed, func(h hostCounts) bool {
		connected := e.hostStat == hostRefusals && h.now(hostActive) > 0
		getsNoRequests := !h.inService && l.stats.now(chosenInPanic) == 0
		return connected || getsNoRequests
	})
}

// stillFails returns what gauges say about a failure that is too recent to weigh in the totals of a lifetime.
func (a *auditor) stillFails(l *ledger, e *entry) Effect {
	unreachable := func(h hostCounts) bool {
		if !h.inService || h.now(hostConnected) != 0 {
			return false
		}
		connections := sample{h.of(hostRefusals), h.of(hostConnections)}
		return connections.mostlyFailed() && a.rule.convinces(connections)
	}
	allUnhealthy := l.stats.shows(healthyHosts) && l.stats.now(healthyHosts) == 0

	switch {
	case e.reason == noHealthyHost && allUnhealthy && !a.proxy.findsHostsLate(l.subject):
		return Failing
	case e.hostStat == hostRefusals && slices.ContainsFunc(l.blamed(e.blame), unreachable):
		return Possible
	}
	return Warning
}

func stronger(a, b Effect) Effect {
	if a.atLeast(b) {
		return a
	}
	return b
}
