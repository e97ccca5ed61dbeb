package diagnose

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Observer reads the counters of running Envoys.
type Observer struct {
	Window time.Duration // between two readings; with 0 there is only one
	// Extend lets the window grow to several times its length while its requests settle nothing.
	Extend  bool
	Timeout time.Duration // of one reading
	// Narrowed is set if the question is about a request or some hosts, so that only an outage of the Routed clusters answers it.
	Narrowed bool
	Routed   []string
	// Progress, unless it is nil, is told which part of the longest window has passed whenever the window is extended.
	Progress func(done float64)
}

const (
	// The window grows to thinWindows times its length for lack of requests, and to maxWindows times for a cluster that has
	// failed or is in panic.
	thinWindows = 4
	maxWindows  = 10
	// enoughRequests is the number of requests among which a single failure reaches failingPercent.
	enoughRequests = 100 / failingPercent
)

// Observation is the counters of one Envoy.
type Observation struct {
	first, last reading   // last is not taken if there is only one
	restarted   bool      // between the two
	rested      time.Time // when the proxy has had its pause after the last reading
	err         error
}

// Observe reads all clients over the same time, and returns the results by the same names.
func (o Observer) Observe(ctx context.Context, clients map[string]*source.Client) map[string]*Observation {
	all := map[string]*Observation{}
	for name := range clients {
		all[name] = &Observation{}
	}
	pending := slices.Sorted(maps.Keys(clients))
	for round := 0; len(pending) > 0; round++ {
		parallel.For(len(pending), source.MaxConnections, func(i int) { o.advance(ctx, clients[pending[i]], all[pending[i]], round) })
		var undecided []string
		for _, name := range pending {
			switch o.judge(all[name], clients[name].State(), clients[name].Subjects(), round) {
			case outageMeasured:
				return all
			case needsMore:
				undecided = append(undecided, name)
			case hasEnough:
			}
		}
		pending = undecided
		if len(pending) > 0 && round > 0 && o.Progress != nil {
			o.Progress(float64(round) / maxWindows)
		}
	}
	return all
}

// advance takes the reading that is due after a number of windows.
func (o Observer) advance(ctx context.Context, c *source.Client, x *Observation, round int) {
	select {
	case <-time.After(time.Until(x.first.taken.Add(time.Duration(round) * o.Window))):
	case <-ctx.Done():
	}
	if mayEnd := round <= 1 || round == thinWindows || round == maxWindows; !mayEnd && time.Now().Before(x.rested) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	taken := time.Now()
	stats, hosts, err := c.Counters(ctx, admindump.TrafficPage(trafficStats()))
	if err != nil {
		x.err = err
		return
	}
	x.rested = time.Now().Add(source.PauseAfter(time.Since(taken)))
	r := newReading(stats)
	r.taken = taken
	for _, cluster := range hosts.GetClusterStatuses() {
		r.addHosts(cluster.GetName(), cluster.GetHostStatuses())
	}
	if round == 0 {
		x.first = r
	} else {
		x.record(r)
		x.restarted = x.restarted || x.beganBeforeProcess(ctx, c)
	}
}

// standing says whether a proxy should be read again.
type standing int

const (
	needsMore standing = iota
	hasEnough
	outageMeasured // the user needs that answer now, so no proxy is read again
)

// judge returns the standing of an observation. asked has the clusters that were named, or none for all.
func (o Observer) judge(x *Observation, state *admindump.State, asked []string, round int) standing {
	switch {
	case x.err != nil || x.restarted || o.Window == 0:
		return hasEnough
	case round == 0:
		return needsMore
	case !o.Extend:
		return hasEnough
	}
	passed := max(round, int(x.last.taken.Sub(x.first.taken)/o.Window)) // reading a large proxy may take longer than a window
	unconfigured := &proxy{File: &workspace.File{File: &eds.File{}}, State: *state, wiring: newWiring()}
	soFar := &period{kind: window, from: x.first, to: x.last}
	unconfigured.dropMonitoring(soFar)
	present, _ := accountsOf(unconfigured, soFar)
	isAnswer := func(l *ledger) bool { return l.weight == provenOutage && (!o.Narrowed || present.isAbout(l, o.Routed)) }
	switch {
	case slices.ContainsFunc(present.serving(asked), isAnswer):
		return outageMeasured
	case passed < present.windowsNeeded(asked):
		return needsMore
	}
	return hasEnough
}

// serving returns the ledgers whose failures reach clients. If some clusters were named, it returns only theirs.
func (a *accounts) serving(asked []string) []*ledger {
	return slices.DeleteFunc(slices.Concat(a.clusters, a.listeners), func(l *ledger) bool {
		isAskedAbout := len(asked) == 0 || a.isAbout(l, asked)
		return l.limit == Warning || !isAskedAbout
	})
}

// windowsNeeded returns for how many windows in all a proxy should be observed, given what the present one shows.
func (a *accounts) windowsNeeded(asked []string) int {
	serving := a.serving(asked)
	finished := a.front().of(answered)
	if len(asked) > 0 {
		finished = grouping.SumOf(serving, func(l *ledger) int64 { return l.total })
	}
	finished = max(finished, grouping.SumOf(serving, func(l *ledger) int64 { return grouping.SumOf(l.hosts, hostCounts.ended) }))
	needed := 1
	if finished > 0 && finished < enoughRequests {
		needed = thinWindows
	}
	for _, l := range serving {
		switch {
		case l.weight == provenOutage:
		case l.kind == "" && grouping.Every(slices.Concat(l.entries, l.earlier.entries), func(e *entry) bool { return e.of != nil }): // clusters decide
		case l.stats.shows(healthyHosts) && l.stats.now(totalHosts) == 0 && l.earlier.stats.now(noneHealthy) > 0: // it cannot work
		case a.mayBeDown(l), l.hasUntestedPanic() && finished > 0, l.total == 0 && finished == 0 && l.earlier.faults().failed > 0:
			return maxWindows
		case l.weight == inconclusive, a.held(l.hosts, l.stats) > 0:
			needed = thinWindows
		}
	}
	return needed
}

// isAbout reports whether a ledger is that of one of some clusters. Without hosts, a cluster has its name in the statistics.
func (a *accounts) isAbout(l *ledger, clusters []string) bool {
	return slices.ContainsFunc(clusters, func(name string) bool {
		return slices.Contains(l.clusters, name) || slices.Contains(l.clusters, a.to.stats.ScopeName(ofCluster, a.proxy.StatName(name)))
	})
}

// hasUntestedPanic reports whether a cluster seems to be in panic, and has had too few requests to show whether its hosts work.
func (l *ledger) hasUntestedPanic() bool {
	mostlyUnhealthy := 2*l.stats.now(healthyHosts) < l.stats.now(totalHosts)
	mayStillPanic := mostlyUnhealthy && l.stats.now(chosenInPanic) > 0
	return l.total < enoughRequests && (l.wasInPanic() || mayStillPanic)
}

// mayBeDown reports whether a cluster or one of its hosts has mostly failed, and the window has too few requests to tell
// whether it still does.
func (a *accounts) mayBeDown(l *ledger) bool {
	now, earlier := sample{l.failed(), l.total}, sample{l.earlier.failed(), l.earlier.total}
	wasDown := earlier.mostlyFailed() || l.earlier.weight == provenOutage
	recovered := now.failed == 0 && math.Pow(1-earlier.rate(), float64(now.total)) < falseAlarmRate
	mayStillBeDown := wasDown && !recovered
	if l.total < enoughRequests && (now.mostlyFailed() || mayStillBeDown) {
		return true
	}

	isQuiet := l.total < max(enoughRequests, int64(several*len(l.hosts)))
	return slices.ContainsFunc(l.hosts, func(h hostCounts) bool {
		latest, all := h.attempts(nil), h.sinceStart().attempts(nil)
		if !h.inService || latest.total >= several || latest.failed < latest.total {
			return false
		}

		hasMostlyFailed := all.failed >= several && all.mostlyFailed()
		seemsGone := isQuiet && h.now(hostRefusals) >= several && h.now(hostConnected) == 0
		return latest.failed > 0 || hasMostlyFailed || seemsGone
	})
}

// held returns the requests that the hosts of a cluster have left without a response for the whole period.
func (p *period) held(hosts []hostCounts, cluster counts) int64 {
	if front := p.front(); front.shows(answered) {
		n := min(front.waiting, grouping.SumOf(hosts, hostCounts.held))
		if cluster.shows(attempts) { // a stream whose response has begun is open too
			connecting := grouping.SumOf(hosts, func(h hostCounts) int64 { return h.now(hostPending) })
			n = min(n, connecting+cluster.now(outcomes...)-cluster.now(completed, retries))
		}
		return max(0, n)
	}
	// A host does not tell such requests from streams and TCP connections, unless it has finished some before and they pile up.
	return grouping.SumOf(hosts, func(h hostCounts) int64 {
		if h.now(hostSuccesses) == 0 || h.change(hostActive, hostPending) < several {
			return 0
		}
		return h.held()
	})
}
