package route

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Demand says how sure it is that requests depend on a cluster. Mirrors and telemetry do not count.
type Demand int

const (
	// NoDemand means that the input has the routes, and none needs the cluster. That is enough to doubt an outage, but not to waive
	// a limit, because a script may complete the routes.
	NoDemand Demand = iota
	// DemandBehindScript means that routes need the cluster, unless a filter answers first.
	DemandBehindScript
	// AssumedDemand means that the routes are not all in the input.
	AssumedDemand
	// CertainDemand means that a route, a TCP proxy or a filter needs the cluster.
	CertainDemand
)

// StandIn reports whether other members of one of a proxy's aggregate clusters may take all requests in place of the cluster.
type StandIn func(proxy *deployment.Deployment, aggregate *eds.Cluster) bool

// DemandFor returns the highest demand for a cluster among the proxies that use its hosts. d may be nil.
func DemandFor(d *deployment.Deployment, r *eds.Resource, hasStandIn StandIn) Demand {
	if d == nil {
		return AssumedDemand
	}

	cluster := r.ClusterName()
	demand, showsRoutes := NoDemand, false
	routing := d.RoutingOf(r)
	for _, user := range routing.Users {
		if user.FilterNeeds(cluster) {
			return CertainDemand
		}

		isCovered := map[string]bool{} // by aggregate cluster
		for _, aggregate := range user.AggregatesOver(cluster) {
			if hasStandIn(user, aggregate) {
				isCovered[aggregate.Message.GetName()] = true
			}
		}

		senders := routing.SendersIn(user, cluster)
		for _, s := range senders {
			if !isCovered[s.Cluster] && demand < CertainDemand {
				demand = max(demand, demandOf(user, s))
			}
		}

		showsUse := len(senders) > 0 || len(isCovered) > 0
		if !showsUse && user.HasUnknownRoutes() {
			demand = max(demand, AssumedDemand)
		}
		showsRoutes = showsRoutes || showsUse || user.Bootstrap != nil && user.HasAllSenders()
	}

	if !showsRoutes {
		return AssumedDemand
	}
	return demand
}

// AllowsPlaceholders reports whether a cluster with this demand may do without a real host. A proxy only counts the hosts of its
// local cluster, so nothing is assumed to need those.
func (d Demand) AllowsPlaceholders(r *eds.Resource) bool {
	if b := r.Surroundings(); b != nil && b.LocalClusterName == r.ClusterName() {
		return d < CertainDemand
	}
	return d < AssumedDemand
}

// IsCertainTarget reports whether a route or TCP proxy is certain to send requests to a cluster, which need not exist. d may be nil.
func IsCertainTarget(d *deployment.Deployment, cluster string) bool {
	return slices.ContainsFunc(d.Senders(cluster), func(s deployment.Sender) bool { return demandOf(d, s) == CertainDemand })
}

func demandOf(proxy *deployment.Deployment, s deployment.Sender) Demand {
	switch {
	case weightOf(s, proxy.Bootstrap.Runtime()) == 0, !getsRequests(proxy, s.Chain, s.Host, s.Index):
		return NoDemand
	case s.Chain.MayBePreempted:
		return DemandBehindScript
	}
	return CertainDemand
}
