package outage

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// StrandedAggregate returns an aggregate cluster that may get requests, and in which no other member serves in place of a cluster.
func StrandedAggregate(c Cluster) (name string, found bool) {
	if c.Proxy == nil {
		return "", false
	}

	for _, user := range c.Proxy.RoutingOf(c.Hosts).Users {
		for _, aggregate := range user.AggregatesOver(c.Hosts.ClusterName()) {
			name := aggregate.Message.GetName()
			whole := Cluster{Proxy: user, Hosts: user.Assignment(name), Clients: c.Clients}
			if whole.Hosts != nil && !c.hasStandIn(user, aggregate) && whole.reach() > Unused {
				return name, true
			}
		}
	}
	return "", false
}

// isCoveredIn reports whether only aggregate clusters lead to the cluster, and each of them can do without it.
func (c Cluster) isCoveredIn(routing deployment.Routing) bool {
	name := c.Hosts.ClusterName()
	return c.Proxy.IsOnlyMember(name) && grouping.Every(routing.Users, func(user *deployment.Deployment) bool {
		return grouping.Every(user.AggregatesOver(name), func(aggregate *eds.Cluster) bool { return c.hasStandIn(user, aggregate) })
	})
}

// coveredAggregates returns the names of the aggregate clusters of a proxy that list the cluster, and can do without it.
func (c Cluster) coveredAggregates(proxy *deployment.Deployment) map[string]bool {
	names := map[string]bool{}
	for _, aggregate := range proxy.AggregatesOver(c.Hosts.ClusterName()) {
		if c.hasStandIn(proxy, aggregate) || c.leavesAllToDrainingHosts(proxy, aggregate) {
			names[aggregate.Message.GetName()] = true
		}
	}
	return names
}

// hasStandIn reports whether another member of an aggregate cluster may serve in place of the cluster. A later member does so
// only if the fault makes the hosts unhealthy.
func (c Cluster) hasStandIn(proxy *deployment.Deployment, aggregate *eds.Cluster) bool {
	if c.IsJudged != nil {
		return c.IsJudged(aggregate.Message.GetName())
	}

	own := c.Hosts.ClusterName()
	for _, name := range policy.AggregateMembers(aggregate.Message) {
		switch {
		case name == own && !c.failsOver(proxy):
			return false
		case name != own && c.mayServe(proxy, name):
			return true
		}
	}
	return false
}

// leavesAllToDrainingHosts reports whether the cluster has no hosts, and Envoy in panic sends the requests of an aggregate cluster
// to the draining hosts of other members. Those still answer, but are no stand-in, because they will soon stop.
func (c Cluster) leavesAllToDrainingHosts(proxy *deployment.Deployment, aggregate *eds.Cluster) bool {
	whole := proxy.Assignment(aggregate.Message.GetName())
	isEmpty := proxy.HasHostsOf(c.Hosts) && hasNoHosts(c.Hosts)
	if whole == nil || !isEmpty || slices.Contains(c.Clients, diag.GRPC) {
		return false
	}

	result, err := simulate.FromResource(whole, diag.Envoy, &simulate.Options{Clusters: proxy, AssumeAccepted: true, SmallTables: true})
	return err == nil && LossOf(result).Draining > 1-negligible
}

func hasNoHosts(r *eds.Resource) bool {
	return !slices.ContainsFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool { return len(g.GetLbEndpoints()) > 0 })
}

// failsOver reports whether the fault makes an aggregate cluster pass requests on to its next member.
func (c Cluster) failsOver(proxy *deployment.Deployment) bool {
	switch c.Fault {
	case Refusing:
		return false
	case BadSetting, NoRealHost:
		return leavesDeadHosts(c.Hosts, proxy)
	}
	return true
}

// leavesDeadHosts reports whether requests may stop going to a member of an aggregate cluster to whose hosts all connections fail.
func leavesDeadHosts(r *eds.Resource, proxy *deployment.Deployment) bool {
	if r.Cluster == nil {
		return false
	}

	cluster := r.Cluster.Message
	hosts, unchecked := 0, 0
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			hosts++
			if !failover.Checked(cluster, e.GetEndpoint()) {
				unchecked++
			}
		}
	}

	ejectsAll := cluster.GetOutlierDetection() != nil && failover.MaxEjections(cluster, hosts, proxy.Bootstrap.Runtime()).Limit >= unchecked
	isChecked := len(cluster.GetHealthChecks()) > 0 && unchecked == 0
	return isChecked || ejectsAll || proxy.RetriesOtherPriorities(r.ClusterName())
}

// mayServe is false for a member of an aggregate cluster that is missing, is skipped, or has no host in service that Envoy can reach.
func (c Cluster) mayServe(proxy *deployment.Deployment, member string) bool {
	r := proxy.Assignment(member)
	if r != nil && c.NewVersion != nil {
		r = c.NewVersion(r)
	}

	switch {
	case r == nil:
		return !proxy.Lacks(member) || proxy.Bootstrap == nil
	case r.IsAggregate(), failover.ReachesNoHost(r), r.Cluster != nil && len(failover.RefusedKeepalives(r.Cluster.Message, r.Assignment)) > 0:
		return false
	case r.Kind() != eds.KindAssignment:
		return true
	}
	return MayHaveHostInService(r.Assignment)
}
