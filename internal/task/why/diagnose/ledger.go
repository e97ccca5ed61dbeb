package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

// ledger accounts for the failures among the requests or connections of one listener, cluster or service in a period.
type ledger struct {
	subject string
	kind    admindump.SubjectKind // OfCluster, or empty for a listener
	unit    string                // "request" or "connection"
	target  string                // such as `cluster "web"`
	total   int64
	entries []*entry

	listener string // its name, if it is known

	clusters []string // an aggregate cluster has its members too, and a service its subsets
	stats    counts   // of those clusters; nil if the proxy hides them
	hosts    []hostCounts
	limit    Effect // the most that its failures mean for clients
	partial  bool   // it has only the counters of hosts, which lack the requests that reach none and count each retry
	hidden   int64  // attempts that failed before a retry succeeded
	claimed  int64  // the failures that listeners have counted too
	// unexplained are errors of hosts that may be gRPC errors, or come from reading two pages at different times.
	unexplained int64
	// cancelled are the requests that clients gave up while the hosts were responding to others. They are no failures.
	cancelled entry
	inMesh    bool                // it has the series of istio_requests_total
	expired   *expiredCertificate // of a listener

	// Set by weigh.
	weight   weight  // the greatest of its entries
	audience int64   // the requests among which its refusals count
	earlier  *ledger // the same before the window; empty if there is none
}

// entry is the failures that have one reason.
type entry struct {
	*reason
	n        int64
	evidence []Evidence
	of       *entry // in a listener's ledger, the cluster's entry that explains them
	limit    Effect // the most that they mean for clients
	weight   weight
	cause    *Cause
}

func (l *ledger) failed() int64 {
	return grouping.SumOf(l.entries, func(e *entry) int64 { return e.n })
}

func (l *ledger) record(r *reason, n int64, evidence ...Evidence) {
	if n <= 0 {
		return
	}
	i := slices.IndexFunc(l.entries, func(e *entry) bool { return e.reason == r && e.of == nil })
	if i < 0 {
		i = len(l.entries)
		l.entries = append(l.entries, &entry{reason: r, limit: Failing})
	}
	l.entries[i].n += n
	l.entries[i].evidence = append(l.entries[i].evidence, evidence...)
}

// recordDerived is record for a difference of counters. Envoy does not read them all at the same instant, so a small one
// belongs to the main reason.
func (l *ledger) recordDerived(r *reason, n int64, evidence ...Evidence) {
	if main := l.largest(); main != nil && negligible(n, main.n) {
		main.n += max(0, n)
		return
	}
	l.record(r, n, evidence...)
}

// recordGivenUp records the requests that clients gave up, which the total must include.
func (l *ledger) recordGivenUp(n int64, evidence ...Evidence) {
	var hosts []sample
	for _, h := range l.hosts {
		hosts = append(hosts, sample{h.unanswered(), h.ended()})
	}
	if isStalled(sample{n, l.total}, hosts) {
		l.recordDerived(clientGaveUp, n, evidence...)
		return
	}
	l.cancelled = entry{n: n, evidence: evidence}
}

func negligible(n, beside int64) bool {
	const few = 10
	if n <= few && 4*n < beside {
		return true
	}
	return 20*n < beside
}

func (l *ledger) largest() *entry {
	if len(l.entries) == 0 {
		return nil
	}
	return slices.MaxFunc(l.entries, func(a, b *entry) int { return cmp.Compare(a.n, b.n) })
}

// take removes up to n from a supply, and returns how much that was.
func take(supply *int64, n int64) int64 {
	n = max(0, min(n, *supply))
	*supply -= n
	return n
}

// accounts are the ledgers of one proxy for one period.
type accounts struct {
	*period
	proxy     *proxy
	entrances map[string]entrance // of the connection managers
	clusters  []*ledger
	listeners []*ledger
	rule      evidenceRule
	unclaimed []*ledger // the clusters from the first that has failures which no listener has claimed

	bySubject map[[2]string]*ledger // set by ledgerLike
}

// accountsOf returns the accounts of a period and, if that is a window, those of the time before.
func accountsOf(p *proxy, in *period) (present, past *accounts) {
	if in.kind == window {
		past = newAccounts(p, &period{kind: history, to: in.from})
		past.weigh(nil)
	}
	present = newAccounts(p, in)
	present.weigh(past)
	return present, past
}

func newAccounts(p *proxy, in *period) *accounts {
	a := &accounts{period: in, proxy: p}
	a.entrances = p.entrances(in.to.stats, ofManager)
	a.addClusters()
	a.addManagers()
	a.addListeners()
	return a
}

// evidence returns those of the counters that have risen.
func (a *accounts) evidence(c counts, names ...string) []Evidence {
	var out []Evidence
	for i, scope := range c {
		for _, name := range names {
			if n := c[i : i+1].of(name); n > 0 {
				out = append(out, Evidence{File: a.proxy.fileOf("/stats"), Name: scope.to[name].Name, Value: a.rise(n)})
			}
		}
	}
	return out
}

// totals returns those of the counters that have risen since the proxy started.
func (a *accounts) totals(c counts, names ...string) []Evidence {
	var out []Evidence
	for _, name := range names {
		if stat := c[0].to[name]; stat.Count() > 0 {
			out = append(out, Evidence{File: a.proxy.fileOf("/stats"), Name: stat.Name, Value: stat.Value})
		}
	}
	return out
}

// rise marks the value of a counter if it is a difference.
func (p *period) rise(n int64) string {
	if p.kind == window {
		return fmt.Sprintf("+%d", n)
	}
	return fmt.Sprint(n)
}
