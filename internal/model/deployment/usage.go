package deployment

import (
	"cmp"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Usage says how the routes of a deployment use a cluster.
type Usage struct {
	HTTP, TCP bool
	// OtherProxy is the kind of another proxy that routes to the cluster, such as "Redis".
	OtherProxy string
	// HighPriority is set if a route has priority HIGH, which has its own circuit breakers, and DefaultPriority if a route or
	// TCP proxy does not.
	HighPriority, DefaultPriority bool
	// Hashed is set if a route or TCP proxy has a hash_policy.
	Hashed bool
	// FailsOver is set for a member of an aggregate cluster that other members follow.
	FailsOver bool
	// RewritesHost is set if a route has auto_host_rewrite.
	RewritesHost bool
}

func (u Usage) union(v Usage) Usage {
	return Usage{
		HTTP: u.HTTP || v.HTTP, TCP: u.TCP || v.TCP, HighPriority: u.HighPriority || v.HighPriority, Hashed: u.Hashed || v.Hashed,
		DefaultPriority: u.DefaultPriority || v.DefaultPriority,
		FailsOver:       u.FailsOver || v.FailsOver,
		RewritesHost:    u.RewritesHost || v.RewritesHost,
		OtherProxy:      cmp.Or(u.OtherProxy, v.OtherProxy),
	}
}

// OnlyTCP reports whether all that reaches the cluster is the connections of TCP proxies.
func (u Usage) OnlyTCP() bool { return u.TCP && !u.HTTP }

// OnlyHighPriority reports whether routes lead to the cluster, and all have the priority HIGH.
func (u Usage) OnlyHighPriority() bool { return u.HighPriority && !u.DefaultPriority }

// OnlyOtherProxy reports whether a proxy such as Redis leads to the cluster, and no HTTP route or TCP proxy does.
func (u Usage) OnlyOtherProxy() bool { return u.OtherProxy != "" && !u.HTTP && !u.TCP }

// OnlyUDP reports whether that proxy is one for UDP, which reports no errors to outlier detection.
func (u Usage) OnlyUDP() bool { return u.OnlyOtherProxy() && u.OtherProxy == "UDP" }

// Usage says how the routes use a cluster, directly or through an aggregate cluster. d may be nil.
func (d *Deployment) Usage(cluster string) Usage {
	if d == nil {
		return Usage{}
	}
	d.Chains()
	return d.routing.usages[cluster]
}

// JointUsage is Usage for all linked routes that lead to the hosts of a cluster, including those of other proxies. d may be nil.
func (d *Deployment) JointUsage(cluster string) Usage {
	r := d.Assignment(cluster)
	if r == nil {
		return d.Usage(cluster)
	}

	// A cluster can have hundreds of assignments, each of which asks.
	joint, _ := d.routing.jointUsages.LoadOrStore(cluster, sync.OnceValue(func() Usage {
		usage := d.Usage(cluster)
		for _, user := range d.linkedRouting(r).Users {
			usage = usage.union(user.Usage(cluster))
		}
		return usage
	}))
	return joint.(func() Usage)()
}

// Usages returns the usage of every cluster that a route, a proxy or an aggregate cluster names.
func Usages(chains []*Chain, aggregates []*eds.Cluster) map[string]Usage {
	all := map[string]Usage{}
	add := func(name string, u Usage) { all[name] = all[name].union(u) }
	for _, c := range chains {
		for _, s := range c.senders() {
			add(s.Cluster, s.usage())
		}

		kind, clusters := c.otherProxy()
		for _, name := range clusters {
			add(name, Usage{OtherProxy: kind})
		}
	}

	for _, aggregate := range aggregates {
		members := policy.AggregateMembers(aggregate.Message)
		for i, name := range members {
			add(name, all[aggregate.Message.GetName()].union(Usage{FailsOver: i < len(members)-1}))
		}
	}
	return all
}

func (s Sender) usage() Usage {
	if s.Route == nil {
		return Usage{TCP: true, DefaultPriority: true, Hashed: len(s.Chain.TCP.GetHashPolicy()) > 0}
	}
	action := s.Route.GetRoute()
	isHigh := action.GetPriority() == corev3.RoutingPriority_HIGH
	return Usage{
		HTTP: true, HighPriority: isHigh, DefaultPriority: !isHigh, Hashed: len(action.GetHashPolicy()) > 0,
		RewritesHost: action.GetAutoHostRewrite().GetValue() && s.Weighted.GetHostRewriteLiteral() == "",
	}
}
