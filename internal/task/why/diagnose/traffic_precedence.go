package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

// joinFilePredictions makes the prediction from a file part of the same one from a proxy, so that the proxy's counters test both.
func (d *diagnosis) joinFilePredictions(p *proxy) {
	for _, c := range slices.Clone(d.Causes) {
		isPrediction := c.Code == panicMode || c.Code == noUsableHost
		if c.proxy != "" || !isPrediction {
			continue
		}
		if own := d.find(p.Name, c.kind, c.Subject, c.Code); own != nil {
			own.absorb(&Cause{Effect: own.Effect, Evidence: c.Evidence})
			d.remove(c)
		}
	}
}

// doubtPredictions returns the causes by which a share of a cluster's requests should fail, if its counters can test them. After
// enough requests in a window, they are warnings until the counted failures raise them again. The requests before a window
// test them only if it has none.
func (a *auditor) doubtPredictions(l *ledger) []*Cause {
	isJudged := a.kind == history && !a.isIdleNow(l)
	isLeftToHistory := a.kind == window && l.total == 0
	if isJudged || isLeftToHistory || len(l.clusters) != 1 {
		return nil
	}

	predictions := a.predictionsFor(l)
	if l.total == 0 { // there is nothing to add to one that is uncertain already
		return slices.DeleteFunc(predictions, func(c *Cause) bool { return c.Effect != Failing })
	}
	if a.kind == window && l.total >= enoughRequests {
		for _, c := range predictions {
			c.Effect = Warning
		}
	}
	return predictions
}

func (a *auditor) predictionsFor(l *ledger) (found []*Cause) {
	cluster := l.clusters[0]
	add := func(proxy string, codes ...Code) {
		for _, code := range codes {
			if c := a.find(proxy, admindump.OfCluster, cluster, code); c != nil {
				found = append(found, c)
			}
		}
	}
	drops := slices.ContainsFunc(l.entries, func(e *entry) bool { return e.reason == droppedEarly })

	switch {
	case l.partial: // it lacks the requests that reach no host
		isTested := a.kind == window || a.kind == history && l.failed() == 0
		if isTested && a.proxy.knowsSettings(cluster) {
			add(a.proxy.Name, panicMode)
		}
		return found
	case a.kind != window:
		if !drops {
			add(a.proxy.Name, dropped)
		}
		if a.doubtsPanic(l) {
			add(a.proxy.Name, panicMode)
		}
	default:
		add(a.proxy.Name, panicMode, dropped, maintenance, noUsableHost)
	}

	if !drops && len(a.proxies) == 1 {
		add("", dropped) // it is in a file, or in what the control plane serves
	}
	return found
}

// doubtsPanic reports whether the totals of a ledger leave it open that a panic fails requests. For an idle proxy, they must
// confirm that. Saved pages may be of a busy proxy whose panic has just begun, so they must contradict it.
func (a *auditor) doubtsPanic(l *ledger) bool {
	sentInPanic := l.stats.of(chosenInPanic)
	if a.kind == history {
		return sentInPanic == 0 || negligible(l.failed(), sentInPanic)
	}
	return sentInPanic > 0 && l.total > 0 && l.failed() == 0
}

// weighUnconfirmed completes the predictions that no counted failures confirm. A few requests, or past ones, do not refute
// one, but it is then only possible.
func (a *auditor) weighUnconfirmed(l *ledger, predictions []*Cause) {
	for _, c := range predictions {
		if c.Measured != nil {
			continue
		}

		requests := escape.Count(int(l.total), l.unit)
		switch {
		case l.total == 0:
			c.Message += "; but it has finished no request that could confirm this"
		case a.kind == history && c.Code == panicMode && l.failed() > 0:
			c.Message += fmt.Sprintf("; but the failures among its %s %s do not confirm this", requests, a.period)
		default:
			c.Message += fmt.Sprintf("; but none of its %s failed for that reason %s", requests, a.period)
		}

		if c.Effect == Failing {
			c.Effect = Possible
			c.gap = Gap{"whether more requests would fail", observeLonger}
		}
	}
}

// addCountedPanic adds a panic that the proxy counts while it is watched, although the health of its hosts predicts none. If hosts
// go from UNHEALTHY to DRAINING, Envoy shows their new status but does not recount them, so the drain never takes effect.
func (a *auditor) addCountedPanic(l *ledger) {
	if a.kind != window || !l.wasInPanic() {
		return
	}
	isPredicted := func(cluster string) bool {
		return a.find(a.proxy.Name, admindump.OfCluster, cluster, panicMode, noUsableHost) != nil
	}
	down := grouping.Where(l.hosts, func(h hostCounts) bool { return !h.inService && h.ended() > 0 })
	if len(down) == 0 || slices.ContainsFunc(l.clusters, isPredicted) {
		return
	}

	c := Cause{
		Code: panicMode, Effect: Warning, Subject: down[0].cluster, kind: admindump.OfCluster, stage: atCluster, proxy: a.proxy.Name,
		Message:  fmt.Sprintf("%s was in panic %s, so %s got requests while out of service", l.target, a.period, nameHosts(down)),
		Evidence: a.evidence(l.stats, chosenInPanic), Fix: "restore the hosts, or remove them from the assignment",
	}
	if slices.ContainsFunc(down, func(h hostCounts) bool { return hoststatus.EDSHealth(h.status) == corev3.HealthStatus_DRAINING }) {
		c.Effect = weaker(NotApplied, l.limit)
		c.Message += "; Envoy stays in panic if hosts go from UNHEALTHY to DRAINING"
	}
	a.add(c)
}

// subordinatePanic makes a cluster's panic the context of the failures that were counted on its hosts. Panic fails no request
// by itself, so their reason is the cause.
func (a *auditor) subordinatePanic(l *ledger) {
	ofHosts := slices.DeleteFunc(slices.Clone(l.entries), func(e *entry) bool { return e.blame == nil || e.cause == nil || e.cause.stage != atResponse })
	if len(ofHosts) == 0 {
		return
	}

	main := slices.MaxFunc(ofHosts, func(x, y *entry) int { return cmp.Compare(x.n, y.n) })
	blamed := l.blamed(main.blame)
	for _, cluster := range l.clusters {
		inPanic := a.find(a.proxy.Name, admindump.OfCluster, cluster, panicMode)
		if inPanic == nil || inPanic.Measured != nil {
			continue
		}

		isUnhealthy := func(h hostCounts) bool { return h.cluster == cluster && !h.inService }
		isConvincing := a.kind != history || main.weight == provenOutage
		confirms := isConvincing && inPanic.Effect != Warning && slices.ContainsFunc(blamed, isUnhealthy)
		if confirms || main.cause.Effect == Failing {
			main.cause.takeContext(inPanic, a.kind == window)
			a.remove(inPanic)
		}
	}
}

// takeContext adds a panic to the cause of counted failures. If these may be past, the advice for the hosts' health stays too.
func (c *Cause) takeContext(inPanic *Cause, areCurrent bool) {
	c.absorb(inPanic)
	c.Message += "; " + inPanic.Message
	c.Because = grouping.Union(c.Because, append([]Code{panicMode}, inPanic.Because...))
	if areCurrent {
		c.Fix += inPanic.relief
	} else {
		c.Fix += "; " + inPanic.Fix
	}
	if c.Effect == Possible && c.gap == (Gap{}) {
		c.gap = inPanic.gap
	}
}

// basis is what a warning rests on, the most direct first.
type basis int

const (
	presentFailures basis = iota
	presentHealth
	pastFailures // or those of an unknown time
	advice
)

// basis orders the warnings. The more severe causes all have the first.
func (c *Cause) basis() basis {
	ofHealth := []Code{localityFailing, noUsableHost, panicMode, healthCheckFailed, ejected, healthStatus, spillover}
	switch {
	case c.rank() < Warning.rank(), c.watched:
		return presentFailures
	case slices.Contains(ofHealth, c.Code) && !c.planned:
		return presentHealth
	case c.stage == atResponse, c.Measured != nil:
		return pastFailures
	}
	return advice
}
