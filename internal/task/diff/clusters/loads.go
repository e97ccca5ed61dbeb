package clusters

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// judgeHosts adds the load of the hosts, and what happens before Envoy reaches the final state.
func (c *Comparer) judgeHosts(r *result.Result, u *update) error {
	r.JudgedRoutes = &c.New.SharedHostsOf(u.New).Judged
	groups, err := c.hostGroups(r, u)
	if err != nil {
		return err
	}
	if r.IsIdle {
		r.AddNotes(diag.Notef("cluster-idle",
			"no route gives it requests before or after the change, so its hosts have no load factors").About(r.Name))
		return nil
	}

	early, err := u.earlyGroups(r)
	if err != nil {
		return err
	}
	reviewEarlyFailures(r, early, groups)
	measure.AddLoads(c.Comparison, r, slices.Concat(groups, early))
	c.recordSubsets(r, u, groups)

	groups = slices.DeleteFunc(groups, func(g measure.HostGroup) bool { return g.Origin != measure.BothSides })
	reviewReplacements(r, groups)
	name := side.ClusterOf(u.Routed.New).GetName()
	for _, p := range proxiesUsing(c.New, u.NewUse, name) {
		u.judgedIn = append(u.judgedIn, match.ProxyCluster{Proxy: p, Name: name})
	}
	if !u.inPlace {
		return nil
	}

	model := hostload.NewUpdate(u.Sent.Old, u.Routed.New, c.Profile.Validation.EnvoyVersion)
	if len(model.Kept) > 0 {
		u.running = model.Running
	}
	reviewUpdate(r, model)
	if err := c.reviewWarmUp(r, model, groups); err != nil {
		return err
	}
	r.Settled, err = model.ShowKept(r.Result, u.Routed.Old, u.before, u.after)
	return err
}

// hostGroups returns the cluster, if requests reach it without metadata, and the subsets that requests may select.
func (c *Comparer) hostGroups(r *result.Result, u *update) ([]measure.HostGroup, error) {
	var groups []measure.HostGroup
	for i := range r.Traffic {
		g := measure.HostGroup{Traffic: &r.Traffic[i], Options: u.after}
		if u.subsets == subsetsUnknown || u.subsets == routesNearby { // the cluster's shares may be those of no real request
			g.Origin = measure.Labels
		}
		if len(g.Traffic.After.Clusters) > 0 {
			aggregate := []simulate.Target{{Cluster: u.New.ClusterName(), Share: 1}}
			g.Old = &measure.Dispatch{Side: c.Old, Proxy: u.OldUse.Deployment, Targets: aggregate}
			g.New = &measure.Dispatch{Side: c.New, Proxy: u.NewUse.Deployment, Targets: aggregate}
		}
		groups = append(groups, g)
	}

	subsets, err := c.subsetGroups(r, u)
	return append(groups, subsets...), err
}

// recordSubsets keeps the traffic of the subsets that no compared route shows, and tells the routes which subsets are regrouped.
func (c *Comparer) recordSubsets(r *result.Result, u *update, groups []measure.HostGroup) {
	if !u.selectsSubsets() {
		return
	}
	if !u.showsPolicy() && !keepsCapacity(r, u.Sent) {
		r.LoadGap = cmp.Or(r.LoadGap, result.GapLabels)
	}

	comparesRoutes := c.ComparesAll() && !u.NewUse.Deployment.IsHiddenFromRoutes(u.New) && u.subsets != routesNearby
	filterChooses := slices.ContainsFunc(u.routes.now.Routes, route.Selection.FilterMayChooseSubset)
	u.regrouped = map[string]bool{}
	for _, g := range groups {
		if g.Subset == "" {
			continue
		}
		u.regrouped[g.Subset] = result.ChangesFallback(g.Traffic)

		isUnshown := !comparesRoutes || g.Origin == measure.LentRoutes || g.Traffic.KeysMoved != nil
		if g.Origin == measure.Labels { // beside routed subsets it may get no requests at all, so only its load and its loss count
			isUnshown = u.isJudgedByLabels || filterChooses && u.regrouped[g.Subset]
		}
		if isUnshown {
			r.Subsets = append(r.Subsets, result.SubsetTraffic{Name: g.Subset, Traffic: g.Traffic})
		}
	}
}

// staysIdle reports whether the hosts of an update get no requests in either version. The new version alone is not enough,
// because Envoy may get the hosts before the routes.
func (c *Comparer) staysIdle(u *update) bool {
	if c.IsGenerated() || !isIdle(c.New, u.NewUse) || !isIdle(c.Old, u.OldUse) {
		return false
	}
	return !c.leavesPaths() && len(c.New.LeftOut(u.New)) == 0
}

// isIdle is false if the side lacks the proxy that lent the cluster, or has a template that may hold another route.
func isIdle(s *side.Index, a *workspace.Assignment) bool {
	if len(s.Templates) > 0 || a.Cluster == nil || a.Cluster.FromFlag {
		return false
	}
	return !outage.Gate.Counts(outage.Of(outage.Cluster{Proxy: a.Deployment, Hosts: a.Resource, Clients: a.Validation.Clients}))
}

// readsOutsidePaths reports whether a comparison with a revision uses a file that the paths do not include. Both sides may
// then have its new routes, and the search that found it may have missed another proxy.
func (c *Comparer) readsOutsidePaths() bool {
	if c.Checkout == nil {
		return false
	}
	for name := range c.New.Contents {
		if !c.Checkout.InScope(name) {
			return true
		}
	}
	return false
}
