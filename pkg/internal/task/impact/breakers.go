package impact

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// overflowsMore reports whether the new side sends more requests to a circuit breaker of zero in a cluster, which may be nil.
// Either the breaker or the requests can be new.
func (c *fileComparer) overflowsMore(cluster *eds.Resource) bool {
	return slices.ContainsFunc(c.proxies, func(p proxyPair) bool {
		if p.New == nil || !slices.Contains(p.New.clusters, cluster) {
			return false
		}
		name := clusterOf(cluster).GetName()
		was, now := p.Old.overflowOf(name), p.New.overflowOf(name)
		newlyCalled := now.called && was == overflow{}
		return newlyCalled || now.routed > was.routed+negligible
	})
}

// overflow has the requests that a cluster's circuit breakers never admit.
type overflow struct {
	routed float64 // the sum of the shares of all routes
	called bool    // no route leads there, but a filter or a mirror does
}

// overflowOf returns the overflow of a cluster in a proxy, which may be nil.
func (p *proxy) overflowOf(name string) (o overflow) {
	if p == nil || p.Assignment(name) == nil {
		return o
	}
	if usage := p.Usage(name); !usage.HTTP && !usage.TCP {
		return overflow{called: p.uses(name) && p.isClosedFor(name, simulate.Target{})}
	}
	for _, split := range p.splits() {
		for _, t := range split.Targets {
			if p.leadsTo(t.Cluster, name) && p.isClosedFor(name, t) {
				o.routed += t.Share
			}
		}
	}
	return o
}

// isClosedFor reports whether a cluster has a breaker of zero for the protocol and the routing priority of a target.
func (p *proxy) isClosedFor(cluster string, t simulate.Target) bool {
	priority := corev3.RoutingPriority_DEFAULT
	if t.HighPriority {
		priority = corev3.RoutingPriority_HIGH
	}
	return slices.ContainsFunc(failover.ClosedBreakers(clusterOf(p.Assignment(cluster)), priority, p.Bootstrap, p.runtime), func(b failover.Breaker) bool {
		if t.TCP {
			return b.TCP
		}
		return b.HTTP
	})
}

// leadsTo reports whether the target of a route is a cluster, or an aggregate cluster that tries it first.
func (p *proxy) leadsTo(target, cluster string) bool {
	if r := p.Assignment(target); target != cluster && r.IsAggregate() {
		return slices.Index(eds.AggregateMembers(clusterOf(r)), cluster) == 0
	}
	return target == cluster
}
