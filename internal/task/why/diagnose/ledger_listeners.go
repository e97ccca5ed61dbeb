package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

// front is what became of the requests that one or all connection managers received.
type front struct {
	counts
	givenUp int64 // by the client, before a response began
	reset   int64 // by the proxy, after a response began
	waiting int64 // at least so many have no response yet, unlike streams that are open
}

// managers returns the connection managers that serve clients.
func (p *period) managers() []string {
	return slices.DeleteFunc(p.to.stats.Names(ofManager), func(name string) bool { return name == "admin" || name == "async-client" })
}

// showsManagers reports whether the page counts responses. Istio leaves only the denials of its connection managers.
func (p *period) showsManagers() bool {
	for _, scope := range p.to.stats[ofManager] {
		if scope[received].Name != "" || scope[answered5xx].Name != "" {
			return true
		}
	}
	return false
}

// passedOn estimates the requests that a listener has accepted by those of its clusters, for lack of its own totals.
func (a *accounts) passedOn(e entrance) int64 {
	return grouping.SumOf(a.clusters, func(l *ledger) int64 {
		if !e.reaches(l.clusters) {
			return 0
		}
		return l.total - l.claimed
	})
}

func (p *period) frontOf(manager string) front {
	c := p.scope(ofManager, manager)
	f := front{counts: c, reset: c.of(resetByProxy)}
	if !c.shows(answered) {
		return f
	}
	unanswered := c.of(received) - c.of(answered)
	f.givenUp = max(0, min(unanswered-max(0, c.change(open)), c.of(resetByClient)))
	neverAnswered := c.now(received) - c.now(answered, resetByClient)
	f.waiting = max(0, min(c.now(open), max(neverAnswered, unanswered-f.givenUp)))
	return f
}

func (p *period) frontOfAll(managers []string) *front {
	sum := &front{}
	for _, name := range managers {
		f := p.frontOf(name)
		sum.counts = append(sum.counts, f.counts...)
		sum.givenUp += f.givenUp
		sum.reset += f.reset
		sum.waiting += f.waiting
	}
	return sum
}

// front adds up all connection managers.
func (p *period) front() *front {
	if p.all == nil {
		p.all = p.frontOfAll(p.managers())
		p.troubled = slices.DeleteFunc(p.managers(), func(name string) bool {
			f := p.frontOf(name)
			return f.givenUp+f.reset == 0
		})
	}
	return p.all
}

// frontBefore adds up the requests that were given up or reset at the connection managers which reach some clusters.
func (a *accounts) frontBefore(clusters []string) *front {
	a.front()
	return a.frontOfAll(slices.DeleteFunc(slices.Clone(a.troubled), func(name string) bool { return !a.entrances[name].reaches(clusters) }))
}

func (a *accounts) openListener(scope, listener, unit string) *ledger {
	l := &ledger{subject: scope, listener: listener, unit: unit, limit: Failing}
	l.target = fmt.Sprintf("listener %q", cmp.Or(listener, scope))
	a.listeners = append(a.listeners, l)
	return l
}

// addManagers accounts for the requests of each connection manager.
func (a *accounts) addManagers() {
	entrances := a.entrances
	names := a.managers()
	// Those that reach few clusters claim the failures of these first. Of the others, one with direct responses has its own reason.
	slices.SortStableFunc(names, func(x, y string) int {
		return cmp.Or(
			cmp.Compare(entrances[x].breadth(), entrances[y].breadth()),
			cmp.Compare(a.scope(ofManager, x).of(directError.stats...), a.scope(ofManager, y).of(directError.stats...)))
	})

	a.unclaimed = a.clusters
	limited := a.assignFilters(names, entrances)
	a.addStrayFilters(limited[""], "request", limited[""].of(limitConsulted))
	for _, name := range names {
		a.addManager(name, entrances[name], limited[name])
	}
}

// addManager accounts for the requests of one connection manager, given the statistics of its filters.
func (a *accounts) addManager(name string, e entrance, filters counts) {
	f := a.frontOf(name)
	l := a.openListener(name, e.listener, "request")
	left := f.of(answered5xx) + f.reset + a.unansweredAt(f, e)
	clientErrors := f.of(answered4xx)

	for _, r := range reasons {
		c := map[admindump.ScopeKind]counts{ofManager: f.counts, ofFilter: filters}[r.scope]
		n := c.of(r.stats...) - c.of(r.less)
		switch {
		case r == directError, r.scope == ofFilter && r.status == 0:
			continue
		case r.status == 0:
			n = take(&left, n)
		case r.status >= 500: // a refusal counts in full, because gRPC gets it with status 200, and filters can set another
			take(&clientErrors, n-take(&left, n))
		default:
			take(&left, n-take(&clientErrors, n))
		}
		evidence := a.evidence(c, r.stats...)
		if r == tokenDenied && 2*c.of(keysUnavailable.stats...) >= n { // without keys, each request tries to fetch them
			r = keysUnavailable
			evidence = append(evidence, a.evidence(c, r.stats...)...)
		}
		l.record(r, n, evidence...)
	}

	a.claim(l, e, &left)
	l.record(directError, take(&left, f.of(directError.stats...)), a.evidence(f.counts, directError.stats...)...)
	l.recordDerived(unknownReason, left, a.evidence(f.counts, answered5xx, resetByProxy, resetByClient)...)

	l.total = max(f.of(answered)+f.givenUp, l.failed())
	switch {
	case !f.shows(answered, received):
		l.total += a.passedOn(e)
	case !f.shows(answered):
		l.total = max(l.total, f.of(received))
	}
}

// unansweredAt returns the requests of a connection manager that ended without a response, less those that its clusters take as
// cancelled. The rest may be failures that reached no cluster: Envoy counts an HTTP/2 stream that it refuses as the client's reset.
func (a *accounts) unansweredAt(f front, e entrance) int64 {
	if f.givenUp == 0 {
		return 0
	}
	cancelled := grouping.SumOf(a.clusters, func(l *ledger) int64 {
		if !e.reaches(l.clusters) {
			return 0
		}
		return l.cancelled.n
	})
	rest := f.givenUp - cancelled

	// While streams close, a request that has only just arrived looks like one that was given up.
	mayHaveJustArrived := rest < several && rest < f.of(answered)
	if mayHaveJustArrived || negligible(rest, cancelled) {
		return 0
	}
	return max(0, rest)
}

// claim explains failures of a listener by those of the clusters that it reaches.
func (a *accounts) claim(l *ledger, e entrance, left *int64) {
	for len(a.unclaimed) > 0 && a.unclaimed[0].claimed == a.unclaimed[0].failed() {
		a.unclaimed = a.unclaimed[1:]
	}
	for _, cluster := range a.unclaimed {
		if *left == 0 {
			return
		}
		if cluster.limit == Warning || cluster.unit != l.unit {
			continue
		}

		use := a.proxy.useOf(cluster.clusters)
		isOnlyRouted := use.known && !use.called
		if isOnlyRouted && !e.reaches(cluster.clusters) {
			continue
		}

		if n := take(left, cluster.failed()-cluster.claimed); n > 0 {
			cluster.claimed += n
			main := cluster.largest()
			l.entries = append(l.entries, &entry{reason: main.reason, n: n, of: main})
		}
	}
}

// addListeners accounts for the connections that each listener and its network filters refused.
func (a *accounts) addListeners() {
	entrances := a.proxy.entrances(a.to.stats, ofListener)
	names := a.to.stats.Names(ofListener)
	filters := a.assignFilters(names, entrances)
	a.addStrayFilters(filters[""], "connection", grouping.SumOf(names, func(name string) int64 { return a.scope(ofListener, name).of(connectionCount) }))
	for _, name := range names {
		own := a.scope(ofListener, name)
		l := a.openListener(name, entrances[name].listener, "connection")
		l.expired = a.expiredCertificate(name)
		for _, r := range reasons {
			c := map[admindump.ScopeKind]counts{ofListener: own, ofFilter: filters[name]}[r.scope]
			if r.status == 0 && (r != clientHandshake || l.expired == nil) {
				l.record(r, c.of(r.stats...), a.evidence(c, r.stats...)...)
			}
		}
		if l.expired != nil {
			a.recordExpired(l, own)
		}
		// A refused connection costs a client one request, and one that is accepted may carry many.
		l.total = max(own.of(connectionCount), own.of(answered)+l.failed())
		if own.of(answered) > 0 {
			l.unit = "request"
		}
	}
}

// assignFilters gives the statistics of each filter with a prefix of its own to the connection manager or listener that has it.
// Those whose owner is not known are under "".
func (a *accounts) assignFilters(owners []string, entrances map[string]entrance) map[string]counts {
	fallback := ""
	if len(owners) == 1 {
		fallback = owners[0]
	}
	assigned := map[string]counts{fallback: a.scope(admindump.GlobalScope, "")} // filters with an empty prefix
	for _, scope := range a.to.stats.Names(ofFilter) {
		hasFilter := func(name string) bool {
			return slices.ContainsFunc(entrances[name].filters, func(prefix string) bool { return strings.HasSuffix("."+scope, "."+prefix) })
		}
		owner := fallback
		if i := slices.IndexFunc(owners, hasFilter); i >= 0 && !slices.ContainsFunc(owners[i+1:], hasFilter) {
			owner = owners[i]
		}
		assigned[owner] = append(assigned[owner], a.scope(ofFilter, scope)...)
	}
	return assigned
}

// addStrayFilters accounts for the HTTP or network filters whose listener is not known, against the given total.
func (a *accounts) addStrayFilters(c counts, unit string, total int64) {
	l := a.openListener("", "", unit)
	l.target = "the proxy"
	for _, r := range reasons {
		if r.scope == ofFilter && (r.status != 0) == (unit == "request") {
			l.record(r, c.of(r.stats...), a.evidence(c, r.stats...)...)
		}
	}
	l.total = total
	if total < l.failed() {
		l.total = l.failed() + a.passedOn(entrance{})
	}
}
