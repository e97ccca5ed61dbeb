package validate

import (
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/engine/hostload"
	"github.com/edsctl/edsctl/internal/engine/lint"
	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/read/admindump"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// isOutage reports whether one of the selected clients accepts a problem, and certainly fails requests for it.
func (r *ruled) isOutage(o *Options, grpcApplies bool) bool {
	isForGRPC := grpcApplies && !o.MayNotBeForGRPC
	return r.FailsRequests && slices.ContainsFunc(selected(o.Clients), func(client diag.Client) bool {
		return r.outcomes[client].Effect == diag.Drop && (client != diag.GRPC || isForGRPC)
	})
}

// withMissingClusters returns the parts of a file. Where one says that a running proxy lacks a cluster to which it certainly sends
// requests, that is an outage.
func withMissingClusters(f *eds.File, o Options) []*eds.Config {
	proxies := sync.OnceValue(func() []*deployment.Deployment {
		return grouping.Distinct(grouping.Map(f.Configs, o.Deployments.OfConfig))
	})
	return grouping.Map(f.Configs, func(config *eds.Config) *eds.Config {
		fact := config.Fact
		if fact == nil || fact.Code != admindump.ClusterMissing || fact.Name == controlplane.NoRouteCluster {
			return config
		}
		if !slices.ContainsFunc(proxies(), func(d *deployment.Deployment) bool { return route.IsCertainTarget(d, fact.Name) }) {
			return config
		}

		outage := *config
		outage.Entry = new(*config.Entry)
		outage.Entry.Problems = grouping.Map(config.Entry.Problems, func(p diag.Problem) diag.Problem {
			p.Envoy.Effect, p.FailsRequests = new(diag.Drop), true
			return p
		})
		return &outage
	})
}

// fault is why a cluster fails requests. It decides which of the cluster's uses can do without it.
type fault int

const (
	closedBreaker fault = iota // its hosts stay healthy
	badSetting                 // they stay healthy too, unless they are checked
	noRealHost                 // likewise, but the hosts may be placeholders
	badHealth
)

func faultOf(rule string) fault {
	switch rule {
	case "circuit-breaker-zero":
		return closedBreaker
	case "port-zero", "internal-address-needs-extension", "aggregate-member-missing":
		return noRealHost
	case "eds-no-endpoints", "no-usable-endpoint", "panic-ignores-health", "destination-without-hosts":
		return badHealth
	}
	return badSetting
}

// spareness remembers what mayBeSpare says about one cluster.
type spareness map[fault]bool

func (known spareness) excuses(c *lint.Context, rule string) bool {
	f := faultOf(rule)
	if _, ok := known[f]; !ok {
		known[f] = mayBeSpare(c, f)
	}
	return known[f]
}

// mayBeSpare reports whether a cluster may have a fault on purpose, or without harm. A control plane empties and drains clusters as
// a matter of course, so that counts only in a file that the proxy loads, and only if requests are known to arrive.
func mayBeSpare(c *lint.Context, f fault) bool {
	isIdled := c.EndpointsUsed() && hostload.IsEmptyOrDrained(c.Resource)
	if isIdled && !c.Resource.IsLoadedByPath() {
		return true
	}

	demand := route.DemandFor(c.Deployment, c.Resource, func(proxy *deployment.Deployment, aggregate *eds.Cluster) bool {
		return hasStandIn(c, f, proxy, aggregate)
	})
	switch {
	case isIdled:
		return demand < route.CertainDemand
	case f == noRealHost:
		return demand.AllowsPlaceholders(c.Resource)
	}
	return demand == route.NoDemand
}

// hasStandIn reports whether another member of an aggregate cluster may serve in place of one with a fault. A later member does so
// only if the fault makes the hosts unhealthy.
func hasStandIn(c *lint.Context, f fault, proxy *deployment.Deployment, aggregate *eds.Cluster) bool {
	failsOver := f == badHealth || f != closedBreaker && leavesDeadHosts(c, proxy)

	for _, name := range policy.AggregateMembers(aggregate.Message) {
		switch {
		case name == c.ClusterName() && !failsOver:
			return false
		case name != c.ClusterName() && mayServe(proxy, name):
			return true
		}
	}
	return false
}

// leavesDeadHosts reports whether requests may stop going to a member of an aggregate cluster to whose hosts all connections fail.
func leavesDeadHosts(c *lint.Context, proxy *deployment.Deployment) bool {
	if c.Cluster == nil {
		return false
	}

	cluster, hosts := c.Cluster.Message, hostload.HostsOf(c.Resource)
	unchecked := slices.DeleteFunc(slices.Clone(hosts), func(h hostload.Host) bool { return failover.Checked(cluster, h.GetEndpoint()) })
	ejectsAll := cluster.GetOutlierDetection() != nil && failover.MaxEjections(cluster, len(hosts), proxy.Bootstrap.Runtime()).Limit >= len(unchecked)
	isChecked := len(cluster.GetHealthChecks()) > 0 && len(unchecked) == 0
	return isChecked || ejectsAll || proxy.RetriesOtherPriorities(c.ClusterName())
}

// mayServe is false for a member of an aggregate cluster that is missing, is skipped, or has no host in service that Envoy can reach.
func mayServe(proxy *deployment.Deployment, member string) bool {
	r := proxy.Assignment(member)
	switch {
	case r == nil:
		return !proxy.Lacks(member) || proxy.Bootstrap == nil
	case r.IsAggregate(), failover.ReachesNoHost(r), r.Cluster != nil && len(failover.RefusedKeepalives(r.Cluster.Message, r.Assignment)) > 0:
		return false
	case r.Kind() != eds.KindAssignment:
		return true
	}
	return hostload.MayHaveHostInService(r.Assignment)
}
