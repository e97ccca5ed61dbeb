package files

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// overflowsMore reports whether the new side sends more requests to a circuit breaker of zero in a cluster, which may be nil.
// Either the breaker or the requests can be new.
func (c *Comparer) overflowsMore(cluster *eds.Resource) bool {
	return slices.ContainsFunc(c.Proxies, func(p match.ProxyPair) bool {
		if p.New == nil || !slices.Contains(p.New.Clusters, cluster) {
			return false
		}
		name := side.ClusterOf(cluster).GetName()
		was, now := overflowOf(p.Old, name), overflowOf(p.New, name)
		newlyCalled := now.called && was == overflow{}
		return newlyCalled || now.routed > was.routed+result.Negligible
	})
}

// overflow has the requests that a cluster's circuit breakers never admit.
type overflow struct {
	routed float64 // the sum of the shares of all routes
	called bool    // no route leads there, but a filter or a mirror does
}

// overflowOf returns the overflow of a cluster in a proxy, which may be nil.
func overflowOf(p *side.Proxy, name string) (o overflow) {
	if p == nil || p.Assignment(name) == nil {
		return o
	}
	if usage := p.Usage(name); !usage.HTTP && !usage.TCP {
		return overflow{called: p.Uses(name) && p.IsClosedFor(name, simulate.Target{})}
	}
	for _, split := range p.Splits() {
		for _, t := range split.Targets {
			if leadsTo(p, t.Cluster, name) && p.IsClosedFor(name, t) {
				o.routed += t.Share
			}
		}
	}
	return o
}

// leadsTo reports whether the target of a route is a cluster, or an aggregate cluster that tries it first.
func leadsTo(p *side.Proxy, target, cluster string) bool {
	if r := p.Assignment(target); target != cluster && r.IsAggregate() {
		return slices.Index(policy.AggregateMembers(side.ClusterOf(r)), cluster) == 0
	}
	return target == cluster
}
