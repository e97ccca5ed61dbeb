package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// doubtSubsets asks for a review instead of failing if Envoy's new failures are due to an empty subset, and a filter may choose
// another one. isSubsetsFault reports whether they are.
func (r *Result) doubtSubsets(isSubsetsFault func(*diff.Traffic) bool) {
	for i := range r.Traffic {
		t := &r.Traffic[i]
		if t.Client != diag.Envoy.String() || !accepted(t) {
			continue
		}

		onlyLacksHosts := t.Unavailable.Delta > 0 && t.Dropped.Delta <= 0
		if onlyLacksHosts && isSubsetsFault(t) {
			r.failureChecks[diag.Envoy] = "a filter chooses another subset"
		}
	}
}

// lacksOnlySubset reports whether a cluster, which may be nil, has hosts that could serve if requests selected them.
func lacksOnlySubset(r *eds.Resource) bool {
	return r != nil && r.HasSubsets() && len(hostload.UsablePriorities(r)) > 0
}

// filterMayChooseSubset reports whether all requests of a proxy, which may be nil, to a cluster pass a filter that can set
// their subset.
func (p *proxy) filterMayChooseSubset(cluster string) (found bool) {
	if p == nil || p.routing == nil {
		return false
	}
	for i, flow := range route.NewTable(p.Chains()).Flows("") {
		if !slices.ContainsFunc(p.splits()[i].Targets, func(t simulate.Target) bool { return t.Cluster == cluster }) {
			continue
		}
		if !flow.FilterMayChooseSubset() {
			return false
		}
		found = true
	}
	return found
}

// qualifyTraffic adds what the input leaves open about the new destination of a flow, which is nil if there is no route.
func (c *chainComparison) qualifyTraffic(r *Result, now *route.Flow) {
	c.doubtMissingClusters(r)
	c.reviewRejectedClusters(r)
	if now == nil || !now.FilterMayChooseSubset() {
		return
	}
	r.doubtSubsets(func(t *diff.Traffic) bool {
		return !slices.ContainsFunc(t.After.Clusters, func(s simulate.ClusterShare) bool {
			return s.Unavailable > 0 && !lacksOnlySubset(c.proxies.New.Assignment(s.Name))
		})
	})
}
