package clusters

import (
	"slices"

	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/impact/match"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file judges the assignments that only a name links to their clusters.

// successorsOfUsers returns the new versions of the proxies whose routes led to a removed cluster or assignment.
func (c *Comparer) successorsOfUsers(removed *eds.Resource) (successors []*side.Proxy) {
	owner := c.Old.DeploymentOf(removed)
	if owner == nil {
		return nil
	}

	users := owner.RoutingOf(removed).Users
	for _, p := range c.Proxies {
		if p.Old != nil && p.New != nil && slices.Contains(users, p.Old.Deployment) {
			successors = append(successors, p.New)
		}
	}
	return successors
}

// proxyAwaiting returns a proxy that used a removed assignment, and now asks for it in vain. It may return nil.
func (c *Comparer) proxyAwaiting(removed *eds.Resource) *side.Proxy {
	if !side.IsPairedByName(removed) {
		return nil
	}

	name := removed.ClusterName()
	for _, p := range c.successorsOfUsers(removed) {
		cluster := p.Assignment(name)
		asksInVain := cluster != nil && cluster.Name == removed.Name && deployment.NeedsAssignment(cluster) && !p.HasHosts(cluster)
		if asksInVain && sendsTo(p, name) {
			return p
		}
	}
	return nil
}

// proxyLeftWithout returns a proxy that still routes to a removed cluster, and is paired with no other of its name. It may return nil.
func (c *Comparer) proxyLeftWithout(removed *eds.Resource) *side.Proxy {
	name := removed.ClusterName()
	for _, p := range c.successorsOfUsers(removed) {
		if !p.FindsCluster(name) && p.Uses(name) {
			return p
		}
	}
	return nil
}

// keepsOtherHosts reports whether the cluster of a removed assignment had another one, and still has.
func (c *Comparer) keepsOtherHosts(removed *eds.Resource) bool {
	if !side.IsPairedByName(removed) {
		return false
	}
	return slices.ContainsFunc(c.Updates, func(u *match.Update) bool {
		isOther := u.Old != nil && u.Old.File != removed.File && u.Old.Cluster != nil && u.Old.Cluster.Message == removed.Cluster.Message
		return isOther && u.New != nil && u.New.Cluster != nil && !u.New.Cluster.FromFlag
	})
}

// isStillInItsFile reports whether the new side has an assignment that a cluster no longer gets. If that cluster still asks for it,
// only the settings have separated them.
func (c *Comparer) isStillInItsFile(removed *eds.Resource) bool {
	f := c.New.RootNamed[removed.File]
	return f != nil && slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindAssignment && r.Name == removed.Name })
}

// sendsTo is like Proxy.Uses, but leaves out the routes that give a cluster a weight of 0.
func sendsTo(p *side.Proxy, cluster string) bool {
	if !p.Uses(cluster) {
		return false
	}
	return p.MayCall(cluster) || !route.SelectedSubsets(p.Deployment, cluster, &simulate.Options{}).IsIdle()
}
