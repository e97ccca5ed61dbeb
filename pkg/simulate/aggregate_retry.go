package simulate

import (
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/retry"
)

// retryAcrossMembers computes the attempts of requests to an aggregate cluster, each of which picks a priority again. It
// reports false if the members have to compute their own, because the aggregate's picks are not independent.
func (c *composite) retryAcrossMembers(u *upstream, via *arrival, inputs []envoy.Input, levels []envoy.AggregateLevel, loads *envoy.Loads) (bool, error) {
	policy := via.Retry
	if via.direct {
		policy = ownRetryPolicy(nil, via.aggregate)
	}
	if !c.o.wantsOutcome() || policy.Retries == 0 || via.Share == 0 {
		return false, nil
	}
	if len(inputs) < len(u.members) || slices.ContainsFunc(levels, func(l envoy.AggregateLevel) bool { return hashes(&inputs[l.Member]) }) {
		c.result.note(codeOutcome, "retries are assumed to stay in one member of aggregate cluster %s, because a member uses a hash policy or is not known", u.name)
		return false, nil
	}

	b := &retry.Balancer{Availability: retry.Loads{Healthy: loads.HealthyAvailability, Degraded: loads.DegradedAvailability}}
	// parts are the results of sending everything to one level and class, and first is where a member's hosts start.
	parts, first := make([][2]*Result, len(levels)), map[int]int{}
	for i, level := range levels {
		member := u.members[level.Member]
		for class := range parts[i] {
			a := *via
			a.retriedByAggregate, a.choice = true, &envoy.Choice{Priority: level.Priority, Class: envoy.Class(class)}
			part, err := c.newRun(member, &a).simulate(member.resource)
			if err != nil || len(part.Endpoints) == 0 {
				return false, err
			}
			parts[i][class] = part
		}

		endpoints := parts[i][0].Endpoints
		if _, ok := first[level.Member]; !ok {
			first[level.Member] = len(b.Hosts)
			b.Hosts = append(b.Hosts, retryHosts(endpoints)...)
		}
		for j := range endpoints {
			if int(endpoints[j].Priority) == level.Priority {
				b.Hosts[first[level.Member]+j].Priority = i
			}
		}
	}

	if !slices.ContainsFunc(b.Hosts, func(h retry.Host) bool { return h.Dead }) {
		return false, nil
	}

	b.Pools = func(l *retry.Loads) (pools []retry.Pool) {
		if l == nil {
			l = &retry.Loads{Healthy: loads.Healthy, Degraded: loads.Degraded}
		}
		for i, level := range levels {
			for class, load := range []uint32{envoy.ClassHealthy: l.Healthy[i], envoy.ClassDegraded: l.Degraded[i]} {
				if load == 0 {
					continue
				}
				pool := retry.Pool{Weight: float64(load) / 100, Shares: make([]float64, len(b.Hosts))}
				for j, e := range parts[i][class].Endpoints {
					pool.Shares[first[level.Member]+j] = e.Share
				}
				pools = append(pools, pool)
			}
		}
		return pools
	}

	whole := c.newRun(u, via)
	whole.resource = u.resource
	attempts := whole.limitRetries(c.result, &policy, func(p *RetryPolicy) []float64 { return c.result.retryIndependently(p, b, "") })

	for i, level := range levels {
		if i > 0 && levels[i-1].Member == level.Member {
			continue
		}
		member := u.members[level.Member]
		if member.attempts == nil {
			member.attempts = make([]float64, len(parts[i][0].Endpoints))
		}
		for j := range member.attempts {
			member.attempts[j] += via.Share * attempts[first[level.Member]+j]
		}
	}
	return true, nil
}
