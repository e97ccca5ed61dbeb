package diagnose

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const retriesReachStandby = "a route's retry_priority sends retries to the standby"

// withRetries adds to the explanation of an idle standby that retries may reach it.
func (p *part) withRetries(x explanation) explanation {
	if x.code == standbyPriority && p.retriesOtherPriorities {
		x.because += "; however, " + retriesReachStandby
	}
	return x
}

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
	case p.isStandbyMember():
		because := fmt.Sprintf("the earlier members of aggregate cluster %q have too few healthy hosts", p.Aggregate)
		return explanation{spillover, because, fmt.Sprintf("restore the hosts of cluster %q", p.earlierMembers[0])}, true
	case slices.ContainsFunc(p.hosts, isAhead):
		because := fmt.Sprintf("priority %d is a standby, and the higher priorities have too few healthy hosts", h.Priority)
		return explanation{spillover, because, "restore the hosts of the highest priority"}, true
	case h.Class == simulate.ClassDegraded:
		return explanation{spillover, "degraded hosts take the load for which too few hosts are healthy", "restore the hosts that are not healthy"}, true
	}
	return explanation{}, false
}

// failoverEvidence returns what is ahead of a standby: the earlier members, or else the priorities of its subset or cluster.
func (p *part) failoverEvidence() []Evidence {
	if p.isStandbyMember() {
		return []Evidence{p.place(nil, "cluster", p.Why+", after "+phrase.List(p.earlierMembers, phrase.Few))}
	}

	evidence := p.priorityEvidence()
	if subset := p.result.Subset; subset != nil {
		return slices.Insert(evidence, 0, p.place(nil, "subset", subset.Reason))
	}
	return evidence
}

// isStandbyMember reports whether the route reaches a cluster only as a later member of an aggregate cluster.
func (p *part) isStandbyMember() bool { return len(p.earlierMembers) > 0 && p.targets == 0 }

// earlierMembers returns the clusters that the aggregate cluster of c, if any, lists before it.
func earlierMembers(c simulate.ClusterShare, clusters simulate.ClusterSet) []string {
	aggregate := clusters.Assignment(c.Aggregate)
	if aggregate == nil || aggregate.Cluster == nil {
		return nil
	}
	members := policy.AggregateMembers(aggregate.Cluster.Message)
	return members[:max(0, slices.Index(members, c.Name))]
}
