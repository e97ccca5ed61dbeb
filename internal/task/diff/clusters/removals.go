package clusters

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/eds"
)

// checkUnused fails the gate for a removed cluster or assignment that the new side uses, and asks for a review unless it
// shows that nothing does.
func (c *Comparer) checkUnused(r *result.Result, removed *eds.Resource) {
	proxies := c.ProxiesOf(removed)
	if c.BootstrapRemoved(proxies) || c.Unlinked.LedTo(removed.File, removed.Start().Line) || leavesSeed(removed, proxies.New) {
		return
	}
	if cluster := removed.Cluster; cluster != nil && c.Unlinked.LedTo(cluster.File, cluster.Node.Span().Start.Line) {
		return
	}

	refs, successor := []match.Ref{match.RefOfHosts(removed)}, proxies.New
	if removed.Cluster != nil {
		refs = append(refs, match.RefOfCluster(removed))
	}
	if c.Old.HasUnnamedCluster(removed) {
		successor = nil // a cluster that the user did not name never shows a removal to be safe
	}

	switch name := side.ClusterOf(removed).GetName(); {
	case c.wasRival(removed):
		message := result.TheSubject + " is removed from one ConfigMap, and now comes from another with the same key"
		r.AddReason(result.NewReason(result.ReasonRemoved, r.Name, r.Changes[0], message).ForReview("the remaining version is the right one"))
	case c.ExplainUnmet(r, refs...):
	case successor != nil && c.Needs(successor, name, refs...):
		message := result.TheSubject + " is removed, but it is still in use"
		r.AddReason(result.NewReason(result.ReasonRemoved, r.Name, r.Changes[0], message).CausedBy(successor.RemovalOf(name)))
	case successor.MayUse(name):
		message := result.TheSubject + " is removed, but requests may still be sent to it"
		r.AddReason(result.NewReason(result.ReasonRemoved, r.Name, r.Changes[0], message).ForReview("nothing outside the input uses it"))
	}
	c.reviewOpenConnections(r, r.Changes[0], removed, proxies)
}

// leavesSeed reports whether an assignment without hosts is removed from a file that its cluster still reads. p may be nil.
func leavesSeed(removed *eds.Resource, p *side.Proxy) bool {
	wasEmpty := len(hostload.HostsOf(removed)) == 0 && !outage.MayHaveHostInService(removed.Assignment)
	return wasEmpty && removed.IsLoadedByPath() && p != nil && p.Assignment(removed.ClusterName()) != nil
}

// reviewRivals reports a new assignment whose cluster also gets another one in the same scope. Nothing says which of the two counts.
func (c *Comparer) reviewRivals(r *result.Result, added *workspace.Assignment) {
	if !c.FilesArePositions || !side.IsPairedByName(added.Resource) || r.Same() {
		return
	}

	for _, u := range c.Updates {
		if u.Old != nil && u.New != nil && u.New.File != added.File && side.ClusterOf(u.New) == added.Cluster.Message {
			message := "the new hosts of " + result.TheSubject + " may replace those in " + u.New.File + ", and were not compared with them"
			r.AskReview(result.ReasonNotCompared, r.FirstComputedChange(), message, "they can serve the same requests")
			return
		}
	}
}

// wasRival reports whether an old resource is in a key that several ConfigMaps had, and that is now followed to the remaining one.
func (c *Comparer) wasRival(r *eds.Resource) bool {
	var keys []string
	for _, m := range c.Old.Mounts[r.File] {
		if m.Covers(r.Start().Line) {
			keys = append(keys, m.Key)
		}
	}

	return slices.ContainsFunc(c.Files.Roots, func(p result.FilePair) bool {
		isSettled := func(key string) bool { return c.SettlesKey(p, key) }
		isSuccessor := func(now *eds.Resource) bool { return now.Name == r.Name && now.Kind() == r.Kind() }
		return slices.ContainsFunc(keys, isSettled) && slices.ContainsFunc(p.New.Resources, isSuccessor)
	})
}

// checkRename judges the new name of a cluster by the use that its proxy, which may be nil, has for the old one.
func (c *Comparer) checkRename(r *result.Result, p diff.Pair, proxies match.ProxyPair) {
	successor := proxies.New
	i := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Cluster && c.Field == "name" })
	if i < 0 {
		return
	}

	c.reviewOpenConnections(r, r.Changes[i], p.Old, proxies)
	switch name := side.ClusterOf(p.Old).GetName(); {
	case !successor.MayUse(name):
		r.Changes[i].Effect = diff.Computed
	case c.Claim(match.RefOfCluster(p.Old)), successor != nil && successor.Lacks(name) && successor.Uses(name):
		r.Changes[i].Effect = diff.Computed
		message := fmt.Sprintf("%s is renamed to %s, but the old name is still in use", name, side.ClusterOf(p.New).GetName())
		r.AddReason(result.NewReason(result.ReasonRemoved, r.Name, r.Changes[i], message).CausedBy(successor.RemovalOf(name)))
	}
}

// reviewOpenConnections reports a CDS cluster that goes away together with a route to it inside an LDS listener. Envoy removes
// the cluster at once, but open connections keep the listener's old routes until they have drained. RDS updates them in place.
func (c *Comparer) reviewOpenConnections(r *result.Result, at diff.Change, removed *eds.Resource, p match.ProxyPair) {
	judgesEnvoy := c.ComparesAll() && !c.IsGenerated() && match.IncludesEnvoy(match.ClientsOfProxies(p))
	if !judgesEnvoy || p.Old == nil || p.New == nil {
		return
	}

	name := side.ClusterOf(removed).GetName()
	isStatic := p.Old.Bootstrap != nil && len(p.Old.Bootstrap.Named(name)) > 0
	leavesLDS := !slices.ContainsFunc(p.New.Chains(), p.New.IsFromLDS) // which takes a restart
	bothAreGone := p.New.Assignment(name) == nil && !p.New.Uses(name)
	if isStatic || leavesLDS || !bothAreGone {
		return
	}

	for _, ch := range p.Old.Chains() {
		if p.Old.IsFromLDS(ch) && routesInline(ch, name) {
			message := fmt.Sprintf("open connections of listener %s keep their route to %s, and get 503 once that cluster is gone",
				ch.ListenerName(), name)
			reason := result.NewReason(result.ReasonOpenConnections, r.Name, at, message).ForReview("the proxies restart for this change")
			reason.Display.Advice = "add any new cluster first, then switch the routes, and remove " + name + " in a later change"
			r.AddReason(reason)
			return
		}
	}
}

// routesInline reports whether a route that is written inside a chain's listener leads to a cluster.
func routesInline(ch *deployment.Chain, cluster string) bool {
	return ch.HTTP.GetRouteConfig() != nil && deployment.Usages([]*deployment.Chain{ch}, nil)[cluster].HTTP
}
