package lint

import (
	"fmt"
	"maps"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

var failoverRules = []string{
	"aggregate-member-missing", "aggregate-member-without-health-source", "circuit-breaker-zero", "outlier-ejection-limit", ruleOutlierNotEnforced, "keepalive-too-large",
}

// failoverChecks reports clusters in which requests keep failing although healthy hosts are available.
func failoverChecks(c *Context, report func(diag.Problem)) {
	if c.Cluster == nil || c.Cluster.Message == nil {
		return
	}
	checkAggregateMembers(c, report)
	checkCircuitBreakers(c, report)
	checkOutlierThresholds(c, report)
	for _, k := range failover.RefusedKeepalives(c.Cluster.Message, c.Resource.Assignment) {
		p := problemf("keepalive-too-large", inCluster("upstream_connection_options.tcp_keepalive").Field(k.Field), "%s", k)
		p.FailsRequests = true
		report(p)
	}
	if c.Resource.Kind() == eds.KindAssignment && c.EndpointsUsed() {
		checkEjectionLimit(c, report)
	}
}

// findCluster returns another cluster of the same proxy. missing is set only if it is certain that there is none.
func (c *Context) findCluster(name string) (cluster *clusterv3.Cluster, missing bool) {
	if found := c.clusterNamed(name); found != nil {
		return found.Message, false
	}
	return nil, c.lacksCluster(name)
}

func checkAggregateMembers(c *Context, report func(diag.Problem)) {
	members := policy.AggregateMembers(c.Cluster.Message)
	isUnserved := len(members) > 0 && !slices.ContainsFunc(members, c.mayServeAsMember)
	for i, name := range members {
		p := diag.Problem{Rule: "aggregate-member-missing", Path: inCluster("cluster_type.typed_config.clusters").Index(i)}
		switch member, missing := c.findCluster(name); {
		case missing:
			p.Message = fmt.Sprintf("member %q of the aggregate cluster does not exist, so it receives no traffic", name)
			if b := c.Resource.Surroundings(); b != nil {
				if near, ok := diag.Nearest(name, slices.Sorted(maps.Keys(b.Assignments))); ok {
					p.Hint = fmt.Sprintf("did you mean %q?", near)
				}
			}
		case name == c.ClusterName() && len(members) == 1:
			p.Message = "the aggregate cluster is its own only member, so all traffic to it fails"
		case policy.ClusterType(member) == TypeAggregate:
			p.Message = fmt.Sprintf("member %q is itself an aggregate cluster, so Envoy sends it no traffic", name)
			p.GRPC.Effect = new(diag.None)
		case i < len(members)-1 && failover.Unmonitored(member) && !c.retriesOtherPriorities():
			p.Rule = "aggregate-member-without-health-source"
			p.Message = fmt.Sprintf("member %q has no health checks or outlier detection, so Envoy does not fail over to %q when its hosts go down", name, members[i+1])
		default:
			continue
		}

		if isUnserved && p.Rule == "aggregate-member-missing" {
			p.Envoy.Effect, p.FailsRequests = new(diag.Drop), true
		}
		report(p)
	}
}

// mayServeAsMember is false if it is certain that Envoy finds no host in a member of an aggregate cluster.
func (c *Context) mayServeAsMember(name string) bool {
	member, missing := c.findCluster(name)
	if missing {
		return !c.showsAllClusters() || eds.HasPlaceholder(name) || c.Deployment.HasTemplatedCluster()
	}
	return policy.ClusterType(member) != TypeAggregate && !c.listsNoHosts(name)
}

// retriesOtherPriorities reports whether a route reaches lower priorities of the cluster by retrying.
func (c *Context) retriesOtherPriorities() bool {
	return c.Deployment.RetriesOtherPriorities(c.ClusterName())
}

func checkCircuitBreakers(c *Context, report func(diag.Problem)) {
	boot := c.Resource.Surroundings()
	for _, priority := range []corev3.RoutingPriority{corev3.RoutingPriority_DEFAULT, corev3.RoutingPriority_HIGH} {
		for _, b := range failover.ClosedBreakers(c.Cluster.Message, priority, boot, boot.Runtime()) {
			usage, high := c.Deployment.JointUsage(c.ClusterName()), priority == corev3.RoutingPriority_HIGH
			stopsHTTP := b.HTTP && usage.HTTP
			stopsTCP := b.TCP && usage.TCP
			usageIsKnown := usage.HTTP || usage.TCP
			if usageIsKnown && !stopsHTTP && !stopsTCP {
				continue
			}
			stopsHighPriority := b.HTTP && usage.HighPriority
			if high && !stopsHighPriority {
				continue
			}

			p := diag.Problem{Rule: "circuit-breaker-zero", Path: inCluster("name"), Message: b.String()}
			p.FailsRequests = stopsTCP || b.HTTP && !usage.OnlyOtherProxy()
			if !high && c.bypassesDefault(b, usage) {
				p.FailsRequests = slices.Contains(c.Clients, diag.GRPC) // which knows no priorities
				if !c.Deployment.MayCall(c.ClusterName()) && !c.Deployment.HasUnknownRoutes() {
					p.Envoy.Effect = new(diag.None)
				}
			}
			if b.Index >= 0 {
				p.Path = inCluster("circuit_breakers.thresholds").Index(b.Index).Field(b.Field)
			}
			if b.RuntimeKey != "" {
				p.Hint = "remove the key from layered_runtime, or raise its value"
			}
			if high {
				p.Message += " on routes with priority HIGH"
			}
			if high || b.Field != "max_requests" || b.RuntimeKey != "" {
				p.GRPC.Effect = new(diag.None)
			}
			report(p)
		}
	}
}

// bypassesDefault reports whether Envoy's known routes to the cluster never meet a breaker of the priority DEFAULT. A TCP proxy counts
// its connections in the cluster that it names, not in a member.
func (c *Context) bypassesDefault(b failover.Breaker, usage deployment.Usage) bool {
	if !b.HTTP {
		return c.Deployment.IsOnlyMember(c.ClusterName())
	}
	return usage.OnlyHighPriority() && !c.Deployment.FilterNeeds(c.ClusterName())
}

func checkEjectionLimit(c *Context, report func(diag.Problem)) {
	if c.Cluster.Message.GetOutlierDetection() == nil {
		return
	}

	hosts, byPriority := 0, map[uint32]int{}
	for _, group := range c.Resource.Assignment.GetEndpoints() {
		if n := len(group.GetLbEndpoints()); n > 0 {
			hosts += n
			byPriority[group.GetPriority()] += n
		}
	}
	ejection, ok := failover.EjectionLimit(c.Cluster.Message, hosts, c.Resource.Surroundings().Runtime())
	if !ok || ejection.Limit == hosts || ejection.Percent == 0 { // 0 turns ejection off on purpose
		return
	}

	first, usage := slices.Min(slices.Collect(maps.Keys(byPriority))), c.Deployment.Usage(c.ClusterName())
	p := diag.Problem{Rule: "outlier-ejection-limit", Path: inCluster("outlier_detection"), Message: ejection.String()}
	needed := 1
	switch {
	case usage.FailsOver && !c.retriesOtherPriorities():
		needed = hosts
		p.Message += ", too few to fail over to the next member of the aggregate cluster"
	case len(byPriority) > 1 && ejection.Limit < byPriority[first] && !c.retriesOtherPriorities():
		needed = byPriority[first]
		p.Message += fmt.Sprintf(", too few to fail over from priority %d", first)
	case ejection.Limit == 0 && hosts > 1:
		p.Message += ", so a dead host keeps receiving requests"
	default:
		return
	}

	if c.ClusterType() == TypeStrictDNS {
		p.Message += " (counting one host per DNS name)"
	}
	p.Hint = fmt.Sprintf("set %s to at least %d", remedy.MaxEjectionPercent(c.Resource), (100*needed+hosts-1)/hosts)
	if needed == 1 {
		p.Hint += ", or always_eject_one_host to true"
	}
	report(p)
}
