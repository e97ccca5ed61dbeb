package side

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// idleFacts is what IsIdle needs to know about all files of a side.
type idleFacts struct {
	// hasUnknownUser is set for a template that was not evaluated, or a cluster of a type that may pass requests to others.
	hasUnknownUser bool
	isAwaited      map[string]bool     // the assignments that a cluster without hosts asks for
	aggregates     map[string][]string // by member
}

func (s *Index) findIdleFacts() idleFacts {
	facts := idleFacts{isAwaited: map[string]bool{}, aggregates: map[string][]string{}}
	for _, f := range s.Roots() {
		facts.hasUnknownUser = facts.hasUnknownUser || f.Unevaluated()
		for _, r := range f.Used() {
			if r.Cluster == nil {
				continue
			}
			facts.hasUnknownUser = facts.hasUnknownUser || hasCustomType(r)
			for _, member := range eds.AggregateMembers(r.Cluster.Message) {
				facts.aggregates[member] = append(facts.aggregates[member], r.ClusterName())
			}
			if !LacksEDS(r) && !hasHosts(r) && !hasHosts(f.Deployments.Of(r).Assignment(r.ClusterName())) {
				facts.isAwaited[r.Name] = true
			}
		}
	}
	return facts
}

// hasCustomType reports whether edsctl does not model the type of a cluster, such as a composite cluster.
func hasCustomType(r *eds.Resource) bool {
	switch eds.ClusterType(r.Cluster.Message) {
	case eds.TypeEDS, eds.TypeStatic, eds.TypeStrictDNS, eds.TypeLogicalDNS, eds.TypeOriginalDst, eds.TypeAggregate:
		return false
	}
	return true
}

func hasHosts(r *eds.Resource) bool { return r != nil && r.Kind() == eds.KindAssignment }

// IsIdle reports whether the input proves that nothing sends requests to the hosts of an assignment.
func (s *Index) IsIdle(a *workspace.Assignment) bool {
	if s.idleFacts().hasUnknownUser {
		return false
	}
	if a.Cluster != nil && a.Cluster.FromFlag { // the proxy that lent the cluster is not among those of the side
		return false
	}
	if !LacksEDS(a.Resource) && s.idleFacts().isAwaited[a.Name] {
		return false
	}

	hosts := s.SharedHostsOf(a.Resource)
	users := append([]ClusterOfProxy{{a.Deployment, a.ClusterName()}}, hosts.Users...)
	for _, user := range users {
		routed := user.Proxy.Assignment(user.Name)
		if !hasHosts(routed) || s.SharedHostsOf(routed) != hosts { // the routes are linked with another version of the hosts
			return false
		}
		if !s.knowsRoutes(user.Proxy, user.Name) {
			return false
		}
	}

	if slices.Contains(a.Validation.Clients, diag.GRPC) && !slices.ContainsFunc(users, hasGRPCRoutes) {
		return false
	}

	for _, cluster := range grouping.Distinct(grouping.Map(users, func(user ClusterOfProxy) string { return user.Name })) {
		names := append([]string{cluster}, s.idleFacts().aggregates[cluster]...)
		for _, p := range s.AllProxies { // UsersOf lacks those whose cluster is not linked with these hosts
			if slices.ContainsFunc(names, p.routesToUndefined) { // its file may be merged with the one that has the cluster
				return false
			}
			if s.mayHaveHosts(p, cluster, hosts) && slices.ContainsFunc(names, p.maySendTo) {
				return false
			}
		}
	}
	return true
}

// knowsRoutes reports whether the input has a route to a cluster, or else a bootstrap with all routes.
func (s *Index) knowsRoutes(d *deployment.Deployment, cluster string) bool {
	return slices.ContainsFunc(d.UsersOf(cluster), func(user *deployment.Deployment) bool {
		hasRoutes := len(user.Senders(cluster)) > 0 || user.Bootstrap != nil && user.HasAllSenders()
		return hasRoutes && s.ProxyOf[user] != nil
	})
}

// hasGRPCRoutes reports whether the input shows where gRPC clients of a cluster send their calls. An Envoy's routes do not.
func hasGRPCRoutes(c ClusterOfProxy) bool {
	isForGRPC := func(ch *deployment.Chain) bool { return ch.Listener == nil || ch.Listener.GetApiListener() != nil }
	return slices.ContainsFunc(c.Proxy.UsersOf(c.Name), func(user *deployment.Deployment) bool {
		return slices.ContainsFunc(user.Chains(), isForGRPC)
	})
}

// routesToUndefined reports whether a route of a proxy names a cluster, although the proxy has none of that name.
func (p *Proxy) routesToUndefined(cluster string) bool {
	return p.Assignment(cluster) == nil && len(p.Senders(cluster)) > 0
}

// mayHaveHosts reports whether a cluster of a proxy has some hosts, or the input does not say which it has.
func (s *Index) mayHaveHosts(p *Proxy, cluster string, hosts *SharedHosts) bool {
	if r := p.Assignment(cluster); hasHosts(r) {
		return s.SharedHostsOf(r) == hosts
	}
	return !p.Lacks(cluster)
}

// maySendTo reports whether a route or a filter of a proxy may give a cluster any requests.
func (p *Proxy) maySendTo(cluster string) bool {
	switch {
	case slices.ContainsFunc(p.Senders(cluster), deployment.Sender.MayHaveWeight):
		return true
	case p.HasUnknownRoutes():
		return true
	case p.LacksListeners() && !p.hasRouteTo(cluster): // the server may have more listeners than the input, and a dump may be filtered
		return true
	case p.calls().toUnreadCluster: // it may be an aggregate cluster
		return true
	case p.calls().byUnfinishedRoutes:
		return true
	}
	return p.MayCall(cluster)
}

// hasRouteTo reports whether a route of a proxy, or one that its server may send, names a cluster with any weight.
func (p *Proxy) hasRouteTo(cluster string) bool {
	return slices.ContainsFunc(p.UsersOf(cluster), func(user *deployment.Deployment) bool {
		isOwn := user == p.Deployment || user.Bootstrap == nil
		return isOwn && len(user.Senders(cluster)) > 0
	})
}
