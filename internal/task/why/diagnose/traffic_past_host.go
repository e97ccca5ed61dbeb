package diagnose

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// hostLoad is the attempts on a host that is in service.
type hostLoad struct {
	sample
	address string
	blamed  bool
	dead    bool // also by earlier requests, if these are few
}

// inquiry looks for what lies behind the failures of some hosts of one cluster. Counters and logs both start one.
type inquiry struct {
	*diagnosis
	rule    evidenceRule
	reason  *reason
	failure failover.Failure
	hosts   []hostLoad
	// uneven is set if the hosts may have been counted for different lengths of time.
	uneven bool

	assignment *workspace.Assignment // nil if it is not in the input
	stats      counts                // of the cluster; nil for a log
	evidence   func(stats ...string) []Evidence
}

// settings returns the configuration of the cluster, or nil if it is not in the input.
func (q *inquiry) settings() *clusterv3.Cluster {
	if q.assignment == nil || q.assignment.Cluster == nil {
		return nil
	}
	return q.assignment.Cluster.Message
}

// complete adds to a cause why its hosts fail or stay in service, if they fail far more than the others.
func (q *inquiry) complete(c *Cause) {
	fails := func(h hostLoad) bool { return h.blamed && (h.dead || q.rule.convinces(h.sample)) }
	failing := slices.DeleteFunc(slices.Clone(q.hosts), func(h hostLoad) bool { return !fails(h) })
	if len(failing) == 0 {
		return
	}

	worst := slices.MaxFunc(failing, func(a, b hostLoad) int { return cmp.Compare(a.failed, b.failed) })
	if q.reason == connectFailed {
		q.explainAddressFamily(c, worst)
	}

	works := func(h hostLoad) bool { return h.failed == 0 || 2*h.rate() < worst.rate() }
	if !slices.ContainsFunc(q.hosts, works) { // no other host could take the requests
		return
	}
	mayBeOverloaded := q.reason != connectFailed && q.explainLoad(c, worst)
	if !mayBeOverloaded || worst.dead { // ejecting an overloaded host that still serves requests would only move the load
		q.explainNoEjection(c, len(failing))
	}
}

// explainAddressFamily points out that DNS has returned an IPv6 address, on which many servers do not listen.
func (q *inquiry) explainAddressFamily(c *Cause, h hostLoad) {
	address, err := netip.ParseAddrPort(h.address)
	isIPv6 := err == nil && address.Addr().Is6()
	isFromDNS := q.assignment != nil && selector.UsesDNS(q.assignment.Resource)
	if !isIPv6 || !isFromDNS {
		return
	}

	lookup := dnsLookupOf(q.assignment.Cluster)
	if len(lookup.Names) > 0 {
		c.Message += "; DNS returned that IPv6 address for " + lookup.String()
		c.Fix = "if the host listens only on IPv4, set dns_lookup_family: V4_ONLY; otherwise " + c.Fix
	}
}

// explainLoad reports whether a host gets far more requests than the others of its priority, and adds why to the cause.
func (q *inquiry) explainLoad(c *Cause, busy hostLoad) bool {
	if q.assignment == nil || q.assignment.HasSubsets() || !q.isFarAbove(busy, q.hosts) {
		return false
	}

	p := q.simulateAlone(q.assignment)
	own := slices.IndexFunc(p.hosts, func(h host) bool { return h.Address == busy.address })
	if own < 0 {
		return false
	}
	predicted := p.hosts[own]

	inPriority := map[string]bool{}
	for _, h := range p.hosts {
		inPriority[h.Address] = h.Priority == predicted.Priority
	}
	peers := slices.DeleteFunc(slices.Clone(q.hosts), func(h hostLoad) bool { return !inPriority[h.address] })
	if !q.isFarAbove(busy, peers) {
		return false
	}

	even := 1 / float64(len(peers))
	observed := float64(busy.total) / float64(grouping.SumOf(peers, func(h hostLoad) int64 { return h.total }))
	x, evidence := (&walk{diagnosis: q.diagnosis}).explainShare(p, predicted, p.followsWeights())
	switch {
	case x.code == hashShare, predicted.Share > (even+observed)/2:
		c.Evidence = append(c.Evidence, evidence()...)
	case p.hashes():
		x = p.byHash()
	case q.uneven, p.Policy == "least_request": // that policy favours a host because it fails fast
		return false
	default:
		x.because = "of something that the assignment does not show"
		x.fix = "look for sticky sessions, a hash policy or a filter that chooses the host"
	}

	c.Message += fmt.Sprintf("; %s may be overloaded: it gets %s of the requests, against an even share of %s, because %s",
		busy.address, phrase.Percent(observed), phrase.Percent(even), x.because)
	c.outage = nil // overload is a cause of its own
	c.Fix = "spread the load: " + x.advice() + "; if the host is meant to take so much, " + c.Fix
	return true
}

// isFarAbove reports whether a host has at least 2.5 times the average requests of the others, and not by chance.
func (q *inquiry) isFarAbove(busy hostLoad, all []hostLoad) bool {
	total, others := grouping.SumOf(all, func(h hostLoad) int64 { return h.total }), int64(len(all)-1)
	return others > 0 && 2*busy.total*others >= 5*(total-busy.total) && q.rule.exceeds(sample{busy.total, total}, 1/float64(len(all)))
}

// simulateAlone returns the expected shares of a cluster's hosts. It has no hosts if the cluster cannot be simulated.
func (d *diagnosis) simulateAlone(a *workspace.Assignment) *part {
	name := a.ClusterName()
	o := d.options(a.SimulationOptions(nil))
	o.Clusters = withCluster{a.Deployment, a.Resource}
	split := &simulate.Split{Name: name, Targets: []simulate.Target{{Cluster: name, Share: 1}}}
	result, err := simulate.FromSplit(split, d.Client, o)
	if err != nil || len(result.Clusters) != 1 || a.IsAggregate() { // the walk has reported any error
		return &part{}
	}
	p := &part{ClusterShare: result.Clusters[0], origin: origin{proxy: d.runningProxy(a.File)}, result: result, resource: a.Resource}
	p.collect(split)
	return p
}

// failureOf returns how outlier detection classes a reason. gateway is set if most statuses were 502, 503 or 504.
func failureOf(r *reason, gateway bool) failover.Failure {
	switch {
	case r.flags != "" && r != retriesExhausted, r == neverConnected, r == stillConnecting:
		return failover.LocalOrigin
	case gateway:
		return failover.GatewayError
	}
	return failover.ServerError
}

// lookPastHosts completes a cause that blames some hosts, which are sorted with the worst first.
func (a *auditor) lookPastHosts(c *Cause, l *ledger, r *reason, blamed []hostCounts) {
	if r.blame == nil || l.limit == Warning {
		return
	}
	if a.explainShortEjections(c, r, blamed) || a.kind == history {
		return
	}

	if len(blamed) == 0 { // without /clusters, only the counters of outlier detection say more
		q := &inquiry{stats: l.stats, evidence: func(stats ...string) []Evidence { return a.totals(l.stats, stats...) }}
		q.explainNoEjection(c, 1)
		return
	}
	cluster := blamed[0].cluster
	q := &inquiry{diagnosis: a.diagnosis, rule: a.rule, reason: r, uneven: a.kind == lifetime, assignment: a.assignments[cluster]}
	q.stats = a.proxy.clusterCounts(cluster)
	q.evidence = func(stats ...string) []Evidence { return a.totals(q.stats, stats...) }
	gateway := l.stats.of(statusCounters[502], statusCounters[503], statusCounters[504])
	q.failure = failureOf(r, 2*gateway > l.stats.of(serverErrors))
	isBlamed := map[hostID]bool{}
	for _, h := range blamed {
		isBlamed[h.hostID] = true
	}
	for _, h := range l.hosts {
		if h.cluster == cluster && h.inService {
			dead := a.rule.isDead(h.attempts(r), h.sinceStart().attempts(r))
			q.hosts = append(q.hosts, hostLoad{h.attempts(r), h.address, isBlamed[h.hostID], dead})
		}
	}
	q.complete(c)
}

// attemptsAfterFix returns the attempts on the hosts of a cluster to which a fix would move all its requests, and whether they fail at
// least as often as those on its other hosts. Such a fix would add failures. The proxy may be nil.
func (p *proxy) attemptsAfterFix(cluster string, keeps func(hostCounts) bool) (kept sample, isHarmful bool) {
	if p == nil {
		return sample{}, false
	}
	hosts := p.period.hostsOf(cluster)
	if !slices.ContainsFunc(hosts, func(h hostCounts) bool { return keeps(h) && h.attempts(nil).total > 0 }) {
		for i, h := range hosts {
			hosts[i] = h.sinceStart()
		}
	}
	succeeds := func(h hostCounts) bool { return h.of(hostSuccesses) > 0 }
	countsResponses := slices.ContainsFunc(hosts, succeeds) // a TCP proxy does not
	var others sample
	for _, h := range hosts {
		s := h.attempts(nil)
		if countsResponses && !succeeds(h) {
			s = h.attempts(clientGaveUp)
		}
		if keeps(h) {
			kept = kept.plus(s)
		} else {
			others = others.plus(s)
		}
	}
	othersFailMore := float64(others.failed)*float64(kept.total) > float64(kept.failed)*float64(others.total)
	return kept, evidenceRule{}.convinces(kept) && !othersFailMore
}
