package clusters

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// findFailover returns nil unless it is certain that the new failures of a cluster affect no request.
func (c *Comparer) findFailover(r *result.Result, u *update) (*result.MemberFailover, error) {
	if !slices.ContainsFunc(r.Traffic, failsMoreInEnvoy) {
		return nil, nil
	}
	member := side.ClusterOf(u.New).GetName()
	isIndirect := func(s deployment.Sender) bool { return s.Cluster != member }
	if !slices.ContainsFunc(u.NewUse.Deployment.Senders(member), isIndirect) || !c.onlyRoutesReach(u) {
		return nil, nil
	}

	var found result.MemberFailover
	for _, p := range proxiesUsing(c.New, u.NewUse, member) {
		for _, t := range targetsReaching(p, member) {
			if t.Cluster == member {
				return nil, nil
			}
			outcome, err := p.SimulateTarget(t, diag.Envoy)
			if err != nil || !servesAll(p, t, outcome) {
				return nil, err
			}
			found.Aggregates = append(found.Aggregates, t.Cluster)
			found.Successors = append(found.Successors, successorsOf(member, p.MembersOf(t.Cluster), outcome)...)
		}
	}
	if len(found.Aggregates) == 0 {
		return nil, nil
	}
	return &result.MemberFailover{Aggregates: grouping.Distinct(found.Aggregates), Successors: grouping.Distinct(found.Successors)}, nil
}

// onlyRoutesReach reports whether all requests to the new version of a cluster come from routes that are compared.
func (c *Comparer) onlyRoutesReach(u *update) bool {
	switch {
	case !c.ComparesAll(), len(u.after.MetadataMatch) > 0:
		return false
	case u.proxies.Old == nil, u.proxies.New == nil, !u.proxies.Old.HasAllSenders():
		return false
	}

	cluster := side.ClusterOf(u.New).GetName()
	for _, d := range u.NewUse.Deployment.UsersOf(cluster) {
		p := c.New.ProxyOf[d]
		if p == nil || !p.HasAllSenders() || p.MayCall(cluster) {
			return false
		}
	}
	return true
}

func targetsReaching(p *side.Proxy, cluster string) (targets []simulate.Target) {
	entries := grouping.Set(p.Senders(cluster), func(s deployment.Sender) string { return s.Cluster })
	for _, split := range p.Splits() {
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
func servesAll(p *side.Proxy, t simulate.Target, outcome *simulate.Result) bool {
	if !outcome.Accepted() || outage.LossOf(outcome).Total()+outcome.Untraced > result.Negligible {
		return false
	}

	lacksPort := func(e simulate.Endpoint) bool { return e.Share > 0 && strings.HasSuffix(e.Address, ":0") }
	if slices.ContainsFunc(outcome.Endpoints, lacksPort) {
		return false
	}

	isFiltered := func(s deployment.Sender) bool { return route.HasMetadataFilter(s.Chain) }
	for _, member := range outcome.Clusters {
		switch {
		case member.Share == 0:
		case p.IsClosedFor(member.Name, t):
			return false
		case p.Assignment(member.Name).HasSubsets() && slices.ContainsFunc(p.Senders(t.Cluster), isFiltered):
			return false
		}
	}
	return true
}

func successorsOf(member string, members []string, outcome *simulate.Result) (names []string) {
	later := members[slices.Index(members, member)+1:]
	for _, cluster := range outcome.Clusters {
		if cluster.Share > 0 && slices.Contains(later, cluster.Name) {
			names = append(names, cluster.Name)
		}
	}
	return names
}
