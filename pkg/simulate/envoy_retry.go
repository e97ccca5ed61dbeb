package simulate

import (
	"maps"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/retry"
	"github.com/edsctl/edsctl/pkg/diag"
)

// RetryPolicy is what Envoy does with a request when a host refuses the connection. The zero value does not retry.
type RetryPolicy = retry.Policy

// addRetries adds the retries to the attempts of the endpoints.
func (s *run) addRetries() {
	r, a := s.result, &s.arrival
	policy := a.Retry
	if !a.hasRoute() {
		policy = ownRetryPolicy(s.cluster(), a.aggregate)
	}
	if !slices.ContainsFunc(r.Endpoints, func(e Endpoint) bool { return e.Share > 0 && e.refuses() }) {
		s.noteRetryLimits(&RetryPolicy{})
		return
	}

	s.noteRetryLimits(&policy)
	if r.Policy == string(envoy.LeastRequest) {
		r.note(codeOutcome, "under load, least_request sends more than this to endpoints that refuse connections, because they have no active requests")
	}
	switch {
	case policy.Inactive != "":
		r.note(codeOutcome, "refused connections are not retried: %s", policy.Inactive)
	case policy.Retries == 0 && !a.hasRoute():
		r.ask(diag.NeedsRoute, codeOutcome, "retries are not included, because they depend on the route")
	}
	if policy.Retries == 0 || a.retriedByAggregate {
		return
	}

	hosts := retryHosts(r.Endpoints)
	if r.pick != nil && policy.UpdateFrequency > 0 {
		r.note(codeOutcome, "previous_priorities has no effect under ring_hash and maglev")
	}
	if r.pick != nil && !a.RandomHash {
		retries := s.limitRetries(r, &policy, func(p *RetryPolicy) []float64 { return s.retryWithHash(p, hosts) })
		for i, n := range retries {
			r.Endpoints[i].Attempts += (1 - r.Dropped) * n
		}
		return
	}

	b := s.retryBalancer(hosts)
	attempts := s.limitRetries(r, &policy, func(p *RetryPolicy) []float64 { return r.retryIndependently(p, b, r.Policy) })
	for i, n := range attempts {
		r.Endpoints[i].Attempts = (1 - r.Dropped) * n
	}
}

// retryBalancer describes how attempts that are independent of each other choose among the hosts.
func (s *run) retryBalancer(hosts []retry.Host) *retry.Balancer {
	if s.result.pick != nil { // a hash policy ignores the loads that a retry adjusts
		pools := func(*retry.Loads) []retry.Pool { return poolsByPriority(hosts, s.model.SharesAt(nil, nil)) }
		return &retry.Balancer{Hosts: hosts, Pools: pools}
	}

	pools := func(l *retry.Loads) []retry.Pool {
		if l == nil {
			l = &retry.Loads{}
		}
		return []retry.Pool{{Weight: 1, Shares: s.model.SharesAt(l.Healthy, l.Degraded)}}
	}
	return &retry.Balancer{Hosts: hosts, Pools: pools, Availability: s.availability}
}

// poolsByPriority divides the shares of a hash policy, whose reselections stay in the priority that the hash picked.
func poolsByPriority(hosts []retry.Host, shares []float64) (pools []retry.Pool) {
	totals := map[int]float64{}
	for i, h := range hosts {
		totals[h.Priority] += shares[i]
	}
	for _, priority := range slices.Sorted(maps.Keys(totals)) {
		pool := retry.Pool{Weight: totals[priority], Shares: make([]float64, len(hosts))}
		for i, h := range hosts {
			if h.Priority == priority && shares[i] > 0 {
				pool.Shares[i] = shares[i] / pool.Weight
			}
		}
		pools = append(pools, pool)
	}
	return pools
}

// ownRetryPolicy returns the policy for requests without a route: that of the aggregate cluster, or else the cluster's.
func ownRetryPolicy(cluster, aggregate *clusterv3.Cluster) RetryPolicy {
	if aggregate != nil {
		cluster = aggregate
	}
	config := envoyapi.HTTPOptions(cluster).GetRetryPolicy()
	if len(config.GetRetriableRequestHeaders()) > 0 {
		return RetryPolicy{}
	}
	return retry.Read(config, retry.Request{})
}

func retryHosts(endpoints []Endpoint) []retry.Host {
	hosts := make([]retry.Host, len(endpoints))
	for i := range endpoints {
		hosts[i] = retry.Host{Dead: endpoints[i].refuses(), Priority: int(endpoints[i].Priority)}
	}
	return hosts
}

// retryWithHash returns, by host, the retries of requests that keep their hash from one attempt to the next.
func (s *run) retryWithHash(policy *RetryPolicy, hosts []retry.Host) []float64 {
	attempts := make([]float64, len(hosts))
	if hash := s.arrival.Hash; hash != nil {
		selection := func(n uint32) int { return s.model.PickRetry(*hash, n, func(int) bool { return true }) }
		policy.FollowHash(hosts, selection, 1, attempts)
		return attempts
	}
	s.result.note(codeOutcome, "the outcome assumes that requests carry varying values of what hash_policy reads, so a retry has the same hash")
	for selection, share := range s.model.Selections(uint32(policy.Reselections), func(i int) bool { return hosts[i].Dead }) {
		policy.FollowHash(hosts, selection, share, attempts)
	}
	return attempts
}

// retryIndependently returns the attempts by host, and notes what they assume. balancing names the load balancing policies.
func (r *Result) retryIndependently(policy *RetryPolicy, b *retry.Balancer, balancing string) []float64 {
	if balancing != string(envoy.Random) {
		r.note(codeOutcome, "each attempt is assumed to pick its endpoint independently, as under concurrent load")
	}
	attempts, exact := policy.Independent(b)
	if !exact {
		r.note(codeOutcome, "the outcome is an estimate, because retries can take too many different paths")
	}
	return attempts
}

// noteRetryLimits names the settings that can change the outcome and are not modelled.
func (s *run) noteRetryLimits(policy *RetryPolicy) {
	if s.detection.Unreachable == 0 && policy.Retries == 0 {
		return
	}
	names := slices.Clone(policy.Unmodelled)
	if s.detection.Unreachable > 0 && len(s.cluster().GetOutlierDetection().GetMonitors()) > 0 {
		names = append(names, "outlier_detection.monitors")
	}
	if _, set := s.runtime()["upstream.use_retry"]; set && policy.Retries > 0 {
		names = append(names, "upstream.use_retry")
	}
	if len(names) > 0 {
		s.result.note("outcome-unmodelled", "these settings can change the outcome and are not modelled: %s", strings.Join(names, ", "))
	}
}
