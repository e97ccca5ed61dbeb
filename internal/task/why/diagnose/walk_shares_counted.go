package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// countedShares is how a proxy has divided the traffic of a cluster, according to the counters of its hosts.
type countedShares struct {
	*part
	period *period
	isLive bool // the proxy was read at its admin address
	total  int64
	// refusals counts the failed connections by address, and allRefusals is their sum.
	refusals    map[string]int64
	allRefusals int64
	counts      []hostCounts
	rows        map[string]shares.ObservedEndpoint // by address
}

// countShares returns nil if no host of the cluster has counted a request.
func (w *walk) countShares(p *part) *countedShares {
	state := w.proxies[p.proxy]
	if state == nil {
		return nil
	}
	if recent := p.countSharesIn(state.period, state.live); recent != nil {
		return recent
	}
	return p.countSharesIn(&period{kind: lifetime, to: state.period.to}, state.live)
}

func (p *part) countSharesIn(span *period, isLive bool) *countedShares {
	c := &countedShares{part: p, period: span, isLive: isLive, counts: span.hostsOf(p.Name), rows: map[string]shares.ObservedEndpoint{}, refusals: map[string]int64{}}
	requests := map[string]uint64{}
	for _, h := range c.counts {
		requests[h.address] += uint64(h.of(hostRequests))
		c.total += h.of(hostRequests)
		c.refusals[h.address] += h.of(hostRefusals)
		c.allRefusals += h.of(hostRefusals)
	}
	if c.total == 0 {
		return nil
	}
	endpoints := make([]simulate.Endpoint, len(p.hosts))
	for i, h := range p.hosts {
		endpoints[i] = *h.Endpoint
	}
	observed := &shares.ObservedCluster{Requests: uint64(c.total), Endpoints: shares.Measured(endpoints, requests)}
	shares.FlagDeviations([]*shares.ObservedCluster{observed})
	for _, row := range observed.Endpoints {
		if _, hasCounter := requests[row.Address]; hasCounter {
			c.rows[row.Address] = row
		}
	}
	return c
}

// has reports whether a host has a counter. c may be nil.
func (c *countedShares) has(address string) bool {
	return c != nil && c.rows[address].Address != ""
}

// describe says what some hosts got.
func (c *countedShares) describe(addresses []string) string {
	addresses = slices.Sorted(slices.Values(addresses))
	var requests, open, allOpen int64
	for _, h := range c.counts {
		allOpen += h.now(hostConnected)
		if _, found := slices.BinarySearch(addresses, h.address); found {
			requests += h.of(hostRequests)
			open += h.now(hostConnected)
		}
	}
	share := phrase.Percent(float64(requests) / float64(c.total))
	subject := "it"
	if len(addresses) > 1 {
		subject = "they"
	}
	text := fmt.Sprintf("%s got %s of the cluster's %s %s (%d of %d)", subject, share, c.unit(), c.period, requests, c.total)
	if c.result.Unit == simulate.UnitConnections && allOpen > 0 {
		text += fmt.Sprintf(", with %d of its %s", open, escape.Count(int(allOpen), "open connection"))
	}
	return text
}

const connectionsStay = "long-lived connections stay where they were opened"

// howToCountPresent is the fix if the count includes all traffic since the proxy started.
func (c *countedShares) howToCountPresent() string {
	if c.isLive {
		return "ask again with --observe 30s while the proxy gets requests, to count only its present traffic"
	}
	return "pass the proxy's admin address while it gets requests, to count only its present traffic"
}

// explainDifference says what can explain a count that differs from the prediction by more than sampling error. It also returns
// the fix that replaces that of x.
func (c *countedShares) explainDifference(x explanation, h host) (remark, fix string) {
	row := c.rows[h.Address]
	isTCP := c.result.Unit == simulate.UnitConnections
	if !row.Deviates {
		if isTCP {
			remark = connectionsStay
		}
		return remark, cmp.Or(x.fix, "nothing: the count is within sampling error of the prediction")
	}

	if x.code == standbyPriority && c.retriesOtherPriorities {
		return "the count includes those retries", "find out why first attempts fail on the hosts ahead of it, if it should be idle"
	}
	if h.Share == 0 {
		remark = "the count includes earlier traffic and that of any other route"
		if isTCP {
			remark += "; " + connectionsStay
		}
		return remark, x.fix
	}

	direction, culprit := "lower", "this host"
	if row.Observed > row.Predicted {
		direction, culprit = "higher", "another host"
	}
	if c.isDueToRefusals(row) {
		remark = fmt.Sprintf("the count is %s because connections to %s failed, and those attempts are not counted", direction, culprit)
		if c.period.kind == lifetime { // the host may have recovered
			return remark, c.howToCountPresent()
		}
		return remark, "check the address, port and TLS settings of the failing host, and that it is listening"
	}

	var reasons, fixes []string
	add := func(applies bool, reason, fix string) {
		if applies {
			reasons = append(reasons, reason)
			fixes = append(fixes, fix)
		}
	}

	add(c.retriesOtherPriorities && len(c.priorities) > 1, retriesReachStandby, "find out why first attempts fail on the hosts of the highest priority")
	add(c.resource.HasSubsets(), "other routes select other subsets", "compare the host with others of the same subset")
	add(isTCP, connectionsStay,
		"have clients reconnect, or set max_downstream_connection_duration in the TCP proxy")
	add(!isTCP && strings.HasSuffix(c.Policy, "least_request"), culprit+" is slow, which least_request avoids",
		"compare the response times of the hosts")
	add(c.Policy == "ring_hash" || c.Policy == "maglev", "a hot key sends many requests to one host", "hash on a value that varies more")
	add(c.resource.Cluster == nil, "the cluster has another policy, such as least_request with a slow host or a hash with a hot key",
		"pass the proxy's config dump too")
	add(c.period.kind == lifetime, culprit+" was added later or was unhealthy for a time", c.howToCountPresent())
	add(len(reasons) == 0, "hosts, their health or their weights changed meanwhile, or requests were retried", "count again")
	if c.slowStartAffects(h) { // it comes last, because the ages of the hosts are not known
		reasons = append(reasons, culprit+" was in slow start")
	}

	return fmt.Sprintf("the count may be %s because %s", direction, strings.Join(reasons, ", or because ")), fixes[0]
}

// slowStartAffects reports whether slow start can change the share of a host. It only divides requests among the hosts of one
// priority, or of one weighted locality.
func (p *part) slowStartAffects(h host) bool {
	if p.resource.Cluster == nil {
		return false
	}

	balancing := policy.ForEnvoy(p.resource.Cluster.Message, envoyapi.NewestEnvoy)
	slow := balancing.Picker().SlowStart
	isPeer := func(other host) bool {
		sharesList := other.Priority == h.Priority && (other.Locality == h.Locality || !balancing.FollowsLocalityWeights())
		return sharesList && other.ref != h.ref
	}
	return slow != nil && slow.WindowMillis > 0 && slices.ContainsFunc(p.hosts, isPeer)
}

// isDueToRefusals reports whether failed connections explain at least half of the gap between a count and its prediction.
func (c *countedShares) isDueToRefusals(row shares.ObservedEndpoint) bool {
	attempts := row.Observed*float64(c.total) + float64(c.refusals[row.Address])
	picked := attempts / float64(c.total+c.allRefusals)
	return (picked-row.Observed)/(row.Predicted-row.Observed) >= 0.5
}

// unit names what the shares of the cluster count.
func (p *part) unit() string {
	if p.result.Unit == simulate.UnitConnections {
		return "new connections"
	}
	return "requests"
}
