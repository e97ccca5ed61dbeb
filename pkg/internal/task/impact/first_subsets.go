package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
)

// routesShowFailures reports whether requests without metadata would fail more often, but do not count because every new
// route selects a subset. Where such requests do not fail, their shares still give the load factors.
func (c *clusterComparer) routesShowFailures(r *Result, u *update) bool {
	usesMetadata := lacksOnlySubset(u.New) || u.New.IsAggregate()
	if !usesMetadata || !slices.ContainsFunc(r.Traffic, failsMoreInEnvoy) {
		return false
	}

	routes := route.SelectedSubsets(u.now.Deployment, clusterOf(u.New).GetName(), u.after).Routes
	switch {
	case len(routes) == 0, slices.ContainsFunc(routes, sendsWithoutMetadata):
		return false
	case slices.ContainsFunc(routes, func(s route.Selection) bool { return route.HasMetadataFilter(s.Chain()) }):
		return false
	}
	return c.onlyRoutesReach(u) && c.keepsServingTargets(u)
}

// keepsServingTargets reports whether it is certain that no new route loses more requests than it would with the old clusters.
// A route without an old version may still take served requests, as in a new filter chain.
func (c *clusterComparer) keepsServingTargets(u *update) bool {
	cluster := clusterOf(u.New).GetName()
	for _, p := range c.now.proxiesUsing(u.now, cluster) {
		for _, t := range targetsReaching(p, cluster) {
			if isWorse, err := targetFailsMore(proxyPair{Old: u.proxies.Old, New: p}, t, diag.Envoy); isWorse || err != nil {
				return false
			}
		}
	}
	return true
}

func failsMoreInEnvoy(t diff.Traffic) bool {
	return envoyAcceptsBoth(t) && failsMore(t)
}

func sendsWithoutMetadata(s route.Selection) bool {
	return slices.ContainsFunc(s.Subsets, func(subset route.Subset) bool { return len(subset.Match) == 0 })
}

// reviewSubsetOrder reports a cluster or assignment that a running proxy may get while it still has the old routes.
func (r *Result) reviewSubsetOrder(u *update) {
	bootstrap := u.proxies.New.Bootstrap
	isStatic := bootstrap != nil && len(bootstrap.Named(clusterOf(u.New).GetName())) > 0
	needsRestart := isStatic && !u.inPlace && !u.New.IsAggregate()
	oldRoutes := route.SelectedSubsets(u.was.Deployment, clusterOf(u.Old).GetName(), u.before).Routes
	if needsRestart || !slices.ContainsFunc(oldRoutes, sendsWithoutMetadata) {
		return
	}

	message := "requests of " + theSubject + " fail if a proxy gets this change before the routes that select its subsets"
	reason := newReason(reasonFailures, r.Name, r.firstComputedChange(), message)
	r.addReason(reason.asAdvice("the labels and the routes arrive first, or the proxies restart").withCheckShown())
}
