package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// staysIdle reports whether the hosts of an update get no requests in either version. The new version alone is not enough,
// because Envoy may get the hosts before the routes.
func (c *clusterComparer) staysIdle(u *update) bool {
	isNarrowed := !c.comparesAll() || c.generated || len(u.after.MetadataMatch) > 0
	if isNarrowed || !c.now.isIdle(u.now) || !c.was.isIdle(u.was) {
		return false
	}
	return !c.leavesPaths() && !c.now.HasUnlinkedProxy(u.New)
}

// readsOutsidePaths reports whether a comparison with a revision uses a file that the paths do not include. Both sides may
// then have its new routes, and the search that found it may have missed another proxy.
func (c *clusterComparer) readsOutsidePaths() bool {
	if c.Checkout == nil {
		return false
	}
	for name := range c.now.contents {
		if !c.Checkout.InScope(name) {
			return true
		}
	}
	return false
}

// noteIdle says why hosts whose shares change have no load factors.
func (r *Result) noteIdle(groups []hostGroup) {
	if slices.ContainsFunc(groups, func(g hostGroup) bool { return slices.ContainsFunc(g.traffic.Modes(), changesShares) }) {
		r.AddNotes(diag.Notef("cluster-idle", "no route gives it requests before or after the change, so its hosts have no load factors").About(r.Name))
	}
}

// idleFacts is what isIdle needs to know about all files of a side.
type idleFacts struct {
	hasTemplate bool                // one that was not evaluated, and may be a proxy
	isAwaited   map[string]bool     // the assignments that a cluster without hosts asks for
	aggregates  map[string][]string // by member
}

func (s *side) findIdleFacts() idleFacts {
	facts := idleFacts{isAwaited: map[string]bool{}, aggregates: map[string][]string{}}
	for _, f := range s.roots() {
		facts.hasTemplate = facts.hasTemplate || f.Unevaluated()
		for _, r := range f.Used() {
			if r.Cluster == nil {
				continue
			}
			for _, member := range eds.AggregateMembers(r.Cluster.Message) {
				facts.aggregates[member] = append(facts.aggregates[member], r.ClusterName())
			}
			if !lacksEDS(r) && !hasHosts(r) && !hasHosts(f.Deployments.Of(r).Assignment(r.ClusterName())) {
				facts.isAwaited[r.Name] = true
			}
		}
	}
	return facts
}

func hasHosts(r *eds.Resource) bool { return r != nil && r.Kind() == eds.KindAssignment }

// isIdle reports whether the input proves that nothing sends requests to the hosts of an assignment.
func (s *side) isIdle(a *workspace.Assignment) bool {
	if s.idleFacts().hasTemplate {
		return false
	}
	if a.Cluster != nil && a.Cluster.FromFlag { // the proxy that lent the cluster is not among those of the side
		return false
	}
	if !lacksEDS(a.Resource) && s.idleFacts().isAwaited[a.Name] {
		return false
	}

	hosts := s.sharedHostsOf(a.Resource)
	users := append([]clusterOfProxy{{a.Deployment, a.ClusterName()}}, hosts.users...)
	for _, user := range users {
		routed := user.proxy.Assignment(user.name)
		if !hasHosts(routed) || s.sharedHostsOf(routed) != hosts { // the routes are linked with another version of the hosts
			return false
		}
		if !s.knowsRoutes(user.proxy, user.name) {
			return false
		}
	}

	for _, cluster := range grouping.Distinct(grouping.Map(users, func(user clusterOfProxy) string { return user.name })) {
		names := append([]string{cluster}, s.idleFacts().aggregates[cluster]...)
		for _, p := range s.proxies { // UsersOf lacks those whose cluster is not linked with these hosts
			if s.mayHaveHosts(p, cluster, hosts) && slices.ContainsFunc(names, p.maySendTo) {
				return false
			}
		}
	}
	return true
}

// knowsRoutes reports whether the input has a route to a cluster, or else a bootstrap with all routes.
func (s *side) knowsRoutes(d *deployment.Deployment, cluster string) bool {
	return slices.ContainsFunc(d.UsersOf(cluster), func(user *deployment.Deployment) bool {
		hasRoutes := len(user.Senders(cluster)) > 0 || user.Bootstrap != nil && user.HasAllSenders()
		return hasRoutes && s.proxyOf[user] != nil
	})
}

// mayHaveHosts reports whether a cluster of a proxy has some hosts, or the input does not say which it has.
func (s *side) mayHaveHosts(p *proxy, cluster string, hosts *sharedHosts) bool {
	if r := p.Assignment(cluster); hasHosts(r) {
		return s.sharedHostsOf(r) == hosts
	}
	return !p.Lacks(cluster)
}

// maySendTo reports whether a route or a filter of a proxy may give a cluster any requests.
func (p *proxy) maySendTo(cluster string) bool {
	switch {
	case slices.ContainsFunc(p.Senders(cluster), mayHaveWeight):
		return true
	case p.HasUnknownRoutes():
		return true
	case p.LacksListeners() && !p.HasAllSenders() && !p.hasRouteTo(cluster): // the server may have more listeners than the input
		return true
	}
	return p.mayCall(cluster)
}

// hasRouteTo reports whether a route of a proxy, or one that its server may send, names a cluster with any weight.
func (p *proxy) hasRouteTo(cluster string) bool {
	return slices.ContainsFunc(p.UsersOf(cluster), func(user *deployment.Deployment) bool {
		isOwn := user == p.Deployment || user.Bootstrap == nil
		return isOwn && len(user.Senders(cluster)) > 0
	})
}

// mayHaveWeight is false only for a written weight of 0 that no runtime key can replace.
func mayHaveWeight(s deployment.Sender) bool {
	weight := s.Weighted.GetWeight()
	return weight == nil || weight.GetValue() > 0 || s.Route.GetRoute().GetWeightedClusters().GetRuntimeKeyPrefix() != ""
}
