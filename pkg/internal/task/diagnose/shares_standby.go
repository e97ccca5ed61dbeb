package diagnose

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// withFailover explains the share of a standby by the failover first, and then by x, which says what divides that traffic.
func (p *part) withFailover(h host, x explanation) explanation {
	if h.Share == 0 || x.code == panicMode || x.code == spillover {
		return x
	}

	failover, isStandby := p.failoverTo(h)
	switch {
	case isStandby && x.code == evenShare:
		return failover
	case isStandby:
		failover.because += "; " + x.because
		return failover
	case h.Priority > 0 && x.code == evenShare: // the numbering may be deliberate, so a weight says more
		because := fmt.Sprintf("priority %d takes the load while no higher priority has a host for it", h.Priority)
		return explanation{spillover, because, "add hosts to a higher priority, if this one is meant as a standby"}
	}
	return x
}

// failoverTo explains the traffic of a host that would get none if those ahead of it were healthy.
func (p *part) failoverTo(h host) (_ explanation, isStandby bool) {
	isAhead := func(other host) bool { return other.Priority < h.Priority && !p.excludesBySubset(other) }
	switch {
	case p.isLaterMember && p.targets == 0:
		because := fmt.Sprintf("the earlier members of aggregate cluster %q have too few healthy hosts", p.Aggregate)
		return explanation{spillover, because, "restore the hosts of the first member"}, true
	case slices.ContainsFunc(p.hosts, isAhead):
		because := fmt.Sprintf("priority %d is a standby, and the higher priorities have too few healthy hosts", h.Priority)
		return explanation{spillover, because, "restore the hosts of the highest priority"}, true
	case h.Class == simulate.ClassDegraded:
		return explanation{spillover, "degraded hosts take the load for which too few hosts are healthy", "restore the hosts that are not healthy"}, true
	}
	return explanation{}, false
}

// failoverEvidence returns the health of the priorities and, for a later member, why it gets its share.
func (p *part) failoverEvidence() []Evidence {
	if p.isLaterMember {
		return append(p.priorityEvidence(), p.place(nil, "cluster", p.Why))
	}
	return p.priorityEvidence()
}

// isLaterMember reports whether a cluster is reached through an aggregate cluster that lists another one first.
func isLaterMember(c simulate.ClusterShare, clusters simulate.ClusterSet) bool {
	aggregate := clusters.Assignment(c.Aggregate)
	if aggregate == nil || aggregate.Cluster == nil {
		return false
	}
	return slices.Index(eds.AggregateMembers(aggregate.Cluster.Message), c.Name) > 0
}
