package impact

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// memberFailover says that Envoy reaches a failing cluster only through aggregate clusters, and that these lose no request.
type memberFailover struct {
	aggregates []string
	successors []string // the later members that get requests
}

// findFailover returns nil unless it is certain that the new failures of a cluster affect no request.
func (c *clusterComparer) findFailover(r *Result, u *update) (*memberFailover, error) {
	if !slices.ContainsFunc(r.Traffic, failsMoreInEnvoy) {
		return nil, nil
	}
	member := clusterOf(u.New).GetName()
	isIndirect := func(s deployment.Sender) bool { return s.Cluster != member }
	if !slices.ContainsFunc(u.now.Deployment.Senders(member), isIndirect) || !c.onlyRoutesReach(u) {
		return nil, nil
	}

	var found memberFailover
	for _, p := range c.now.proxiesUsing(u.now, member) {
		for _, t := range targetsReaching(p, member) {
			if t.Cluster == member {
				return nil, nil
			}
			result, err := p.simulateTarget(t, diag.Envoy)
			if err != nil || !servesAll(p, t, result) {
				return nil, err
			}
			found.aggregates = append(found.aggregates, t.Cluster)
			found.successors = append(found.successors, successorsOf(member, p.membersOf(t.Cluster), result)...)
		}
	}
	if len(found.aggregates) == 0 {
		return nil, nil
	}
	return &memberFailover{grouping.Distinct(found.aggregates), grouping.Distinct(found.successors)}, nil
}

func targetsReaching(p *proxy, cluster string) (targets []simulate.Target) {
	entries := grouping.Set(p.Senders(cluster), func(s deployment.Sender) string { return s.Cluster })
	for _, split := range p.splits() {
		for _, t := range split.Targets {
			if entries[t.Cluster] && t.Share > 0 {
				targets = append(targets, t)
			}
		}
	}
	return targets
}

// servesAll reports whether all requests of a target are known to reach a host. The shares show neither circuit breakers nor
// the subsets that a filter chooses.
func servesAll(p *proxy, t simulate.Target, result *simulate.Result) bool {
	if !result.Accepted() || hostload.LossOf(result).Total()+result.Untraced > negligible {
		return false
	}

	lacksPort := func(e simulate.Endpoint) bool { return e.Share > 0 && strings.HasSuffix(e.Address, ":0") }
	if slices.ContainsFunc(result.Endpoints, lacksPort) {
		return false
	}

	isFiltered := func(s deployment.Sender) bool { return route.HasMetadataFilter(s.Chain) }
	for _, member := range result.Clusters {
		switch {
		case member.Share == 0:
		case p.isClosedFor(member.Name, t):
			return false
		case p.Assignment(member.Name).HasSubsets() && slices.ContainsFunc(p.Senders(t.Cluster), isFiltered):
			return false
		}
	}
	return true
}

func successorsOf(member string, members []string, result *simulate.Result) (names []string) {
	later := members[slices.Index(members, member)+1:]
	for _, cluster := range result.Clusters {
		if cluster.Share > 0 && slices.Contains(later, cluster.Name) {
			names = append(names, cluster.Name)
		}
	}
	return names
}

// failoverReason has the kind of the failure that it stands for, so that both have the same approval.
func (r *Result) failoverReason(t *diff.Traffic) Reason {
	review := func(message, check string) Reason {
		return newReason(reasonFailures, r.Name, r.firstComputedChange(), message).causedBy(r.edit).forReview(check)
	}
	aggregates := phrase.List(r.failover.aggregates, phrase.Few)
	successors := phrase.List(r.failover.successors, phrase.Few)

	switch {
	case successors != "":
		return review(fmt.Sprintf("requests of %s fail over from %s to %s", aggregates, theSubject, successors), checkCapacity).withCheckShown()
	case t.After.Dropped > t.Before.Dropped+negligible:
		return review(fmt.Sprintf("the drops of %s have no effect, because all requests come through %s", theSubject, aggregates), "the hosts can serve all requests")
	}
	return review(fmt.Sprintf("requests of %s are still served, but may fail if they need the member %s", aggregates, theSubject), "the other members stay healthy")
}
