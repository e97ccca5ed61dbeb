package match

import (
	"slices"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// This file reports what a caller in a mesh loses as Services and Pods, instead of as the listeners and clusters that istiod makes of them.

// LeavesWithService reports whether a listener, virtual host, domain or cluster belongs to a removed Service or port. The steps do
// not compare those, because LostServices gives the removal one reason.
func (o Options) LeavesWithService(name string) bool { return o.Caller.Removal(name) != nil }

// EditOfRemoval is the edit that removes a Service or port.
func EditOfRemoval(loss *istio.Loss) result.Edit {
	return result.NewEdit(result.EditRemoval, nil, loss.Cluster)
}

// LossReason returns the reason for the result of a loss.
func LossReason(r *result.Result, kind string, loss *istio.Loss) result.Reason {
	reason := result.NewReason(kind, r.Name, r.Changes[0], loss.Message)
	if loss.Check != "" {
		return reason.ForReview(loss.Check).WithCheckShown()
	}
	return reason
}

// LostServices returns a result for each removed Service or port, and for each cluster that its Service turns out not to define.
func LostServices(p *istio.Pair) (results []*result.Result) {
	for _, cluster := range p.RemovedClusters() {
		loss := p.Removal(cluster)
		if loss == nil || slices.ContainsFunc(results, func(r *result.Result) bool { return r.Name == loss.Cluster }) {
			continue
		}

		r := result.New(loss.Cluster, p.Old.Name, "", diff.Change{Kind: result.KindClusterRemoved, Old: loss.Cluster, Effect: diff.Computed})
		r.AddReason(LossReason(r, result.ReasonRemoved, loss).CausedBy(EditOfRemoval(loss)).WithAlias(loss.Service))
		results = append(results, r)
	}

	for _, loss := range p.Unserved() {
		change := diff.Change{Kind: result.KindClusterRemoved, Text: "not defined by its Service", Effect: diff.Computed}
		r := result.New(loss.Cluster, p.Old.Name, p.New.Name, change)
		r.AddReason(LossReason(r, result.ReasonFailures, &loss))
		results = append(results, r)
	}
	return results
}
