package clusters

import (
	"slices"

	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

// routesShowFailures reports whether requests without metadata would fail more often, but do not count because every new
// route selects a subset. Where such requests do not fail, their shares still give the load factors.
func (c *Comparer) routesShowFailures(r *result.Result, u *update) bool {
	usesMetadata := measure.LacksOnlySubset(u.New) || u.New.IsAggregate()
	if !usesMetadata || !slices.ContainsFunc(r.Traffic, failsMoreInEnvoy) {
		return false
	}

	routes := route.SelectedIn(u.NewUse.Deployment, u.New, u.after).Routes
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
func (c *Comparer) keepsServingTargets(u *update) bool {
	cluster := side.ClusterOf(u.New).GetName()
	for _, p := range proxiesUsing(c.New, u.NewUse, cluster) {
		for _, t := range targetsReaching(p, cluster) {
			if isWorse, err := measure.TargetFailsMore(match.ProxyPair{Old: u.proxies.Old, New: p}, t, diag.Envoy); isWorse || err != nil {
				return false
			}
		}
	}
	return true
}

func failsMoreInEnvoy(t diff.Traffic) bool {
	return result.EnvoyAcceptsBoth(t) && result.FailsMore(t)
}

func sendsWithoutMetadata(s route.Selection) bool {
	return slices.ContainsFunc(s.Subsets, func(subset route.Subset) bool { return len(subset.Match) == 0 })
}

// reviewSubsetOrder reports a cluster or assignment that a running proxy may get while it still has the old routes.
func reviewSubsetOrder(r *result.Result, u *update) {
	bootstrap := u.proxies.New.Bootstrap
	isStatic := bootstrap != nil && len(bootstrap.Named(side.ClusterOf(u.New).GetName())) > 0
	needsRestart := isStatic && !u.inPlace && !u.New.IsAggregate()
	oldRoutes := route.SelectedIn(u.OldUse.Deployment, u.Old, u.before).Routes
	if needsRestart || !slices.ContainsFunc(oldRoutes, sendsWithoutMetadata) {
		return
	}

	message := "requests of " + result.TheSubject + " fail if a proxy gets this change before the routes that select its subsets"
	reason := result.NewReason(result.ReasonFailures, r.Name, r.FirstComputedChange(), message)
	r.AddReason(reason.ForReview("the labels and the routes arrive first, or the proxies restart").WithCheckShown())
}
