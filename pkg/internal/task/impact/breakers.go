package impact

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// beginsToOverflow reports whether only the new side sends requests to a circuit breaker of zero in a cluster, which may be
// nil. Either the breaker or the requests can be new.
func (c *comparison) beginsToOverflow(cluster *eds.Resource) bool {
	return slices.ContainsFunc(c.proxies, func(p proxyPair) bool {
		if p.New == nil || !slices.Contains(p.New.clusters, cluster) {
			return false
		}
		name := clusterOf(cluster).GetName()
		return p.New.overflows(name) && !p.Old.overflows(name)
	})
}

// overflows reports whether a proxy, which may be nil, is known to have requests that a cluster's breaker never admits.
func (p *proxy) overflows(cluster string) bool {
	if p == nil || p.Assignment(cluster) == nil {
		return false
	}
	isStopped := func(t simulate.Target) bool {
		priority := corev3.RoutingPriority_DEFAULT
		if t.HighPriority {
			priority = corev3.RoutingPriority_HIGH
		}
		closed := failover.ClosedBreakers(clusterOf(p.Assignment(cluster)), priority, p.runtime)
		return slices.ContainsFunc(closed, func(b failover.Breaker) bool {
			if t.TCP {
				return b.TCP
			}
			return b.HTTP
		})
	}
	if usage := p.Usage(cluster); !usage.HTTP && !usage.TCP {
		return p.uses(cluster) && isStopped(simulate.Target{}) // a filter or a mirror calls it
	}
	return slices.ContainsFunc(p.splits(), func(s *simulate.Split) bool {
		return slices.ContainsFunc(s.Targets, func(t simulate.Target) bool { return t.Share > 0 && p.leadsTo(t.Cluster, cluster) && isStopped(t) })
	})
}

// leadsTo reports whether the target of a route is a cluster, or an aggregate cluster that tries it first.
func (p *proxy) leadsTo(target, cluster string) bool {
	if r := p.Assignment(target); target != cluster && r.IsAggregate() {
		return slices.Index(eds.AggregateMembers(clusterOf(r)), cluster) == 0
	}
	return target == cluster
}
