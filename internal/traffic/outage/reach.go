package outage

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Reach says how sure it is that requests depend on a cluster. Mirrors and telemetry do not count as such requests.
type Reach int

const (
	// Idle means that routes name the cluster, all with a written weight of 0, and that nothing else in the input may use its hosts.
	Idle Reach = iota
	// Covered means that requests come only through aggregate clusters, in which another member takes them.
	Covered
	// LikelyCovered is Covered, except that a filter or an unknown route may name the cluster itself.
	LikelyCovered
	// Unused means that the input has the routes, and none needs the cluster. A script or a runtime key may change that.
	Unused
	// BehindScript means that routes need the cluster, unless a filter answers first.
	BehindScript
	// Assumed means that the routes are not all in the input.
	Assumed
	// Certain means that a route, a TCP proxy or a filter needs the cluster.
	Certain
)

// Facts are what every command knows about a cluster that fails requests.
type Facts struct {
	Reach Reach
	Fault Fault
}

// Cluster is a cluster of a proxy, with a fault that it has or may get.
type Cluster struct {
	Proxy   *deployment.Deployment // may be nil
	Hosts   *eds.Resource
	Fault   Fault
	Clients []diag.Client

	// NewVersion, if set, returns another cluster as it will be after a change that the proxy does not show yet.
	NewVersion func(*eds.Resource) *eds.Resource
	// IsJudged is set by a caller that judges some aggregate clusters itself. Then exactly those cover their members.
	IsJudged func(aggregate string) bool
}

// Of returns the facts about a cluster, in the proxy that needs its hosts most.
func Of(c Cluster) Facts { return Facts{Reach: c.reach(), Fault: c.Fault} }

// OfRoute returns the facts about the destinations of one flow of a proxy.
func OfRoute(proxy *deployment.Deployment, flow *route.Flow, client diag.Client) Facts {
	if s, isOneRoute := flow.Sender(); isOneRoute {
		return Facts{Reach: reachOfSender(proxy, s, client)}
	}
	return Facts{Reach: Assumed}
}

// IsCertainTarget reports whether a route or TCP proxy is certain to send requests to a cluster, which need not exist. d may be nil.
func IsCertainTarget(d *deployment.Deployment, cluster string) bool {
	return slices.ContainsFunc(d.Senders(cluster), func(s deployment.Sender) bool { return reachOfSender(d, s) == Certain })
}

func (c Cluster) reach() Reach {
	switch {
	case c.Proxy == nil:
		return Assumed
	case c.isIdle():
		return Idle
	}

	name, routing := c.Hosts.ClusterName(), c.Proxy.RoutingOf(c.Hosts)
	reach := c.reachIn(routing)
	switch {
	case reach == Assumed && c.Fault == NoRealHost && isLocalCluster(c.Hosts): // a proxy only counts those hosts
		return Unused
	case reach != Unused, !c.isCoveredIn(routing):
		return reach
	case c.Proxy.MayCall(name), c.Proxy.HasUnknownRoutes():
		return LikelyCovered
	}
	return Covered
}

// reachIn returns Unused or more.
func (c Cluster) reachIn(routing deployment.Routing) Reach {
	name := c.Hosts.ClusterName()
	reach, showsRoutes := Unused, false
	for _, user := range routing.Users {
		if user.FilterNeeds(name) {
			return Certain
		}

		isCovered := c.coveredAggregates(user)
		senders := routing.SendersIn(user, name)
		for _, s := range senders {
			if !isCovered[s.Cluster] && reach < Certain {
				reach = max(reach, reachOfSender(user, s, c.Clients...))
			}
		}

		showsUse := len(senders) > 0 || len(isCovered) > 0
		if !showsUse && user.HasUnknownRoutes() {
			reach = max(reach, Assumed)
		}
		showsRoutes = showsRoutes || showsUse || user.Bootstrap != nil && user.HasAllSenders()
	}

	if !showsRoutes {
		return Assumed
	}
	return reach
}

func reachOfSender(proxy *deployment.Deployment, s deployment.Sender, clients ...diag.Client) Reach {
	switch {
	case !route.SendsRequests(proxy, s, clients):
		return Unused
	case s.Chain.MayBePreempted:
		return BehindScript
	}
	return Certain
}

func isLocalCluster(r *eds.Resource) bool {
	b := r.Surroundings()
	return b != nil && b.LocalClusterName == r.ClusterName()
}
