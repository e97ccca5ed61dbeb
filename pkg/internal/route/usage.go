package route

import (
	"cmp"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
)

// Usage says how the routes of a table use a cluster.
type Usage struct {
	HTTP, TCP bool
	// HighPriority is set if a route has priority HIGH, which has its own circuit breakers.
	HighPriority bool
	// RetriesOtherPriorities is set if a route has a retry_priority such as previous_priorities.
	RetriesOtherPriorities bool
	// FailsOver is set for a member of an aggregate cluster that other members follow.
	FailsOver bool
}

// Union combines two usages.
func (u Usage) Union(v Usage) Usage {
	return Usage{
		HTTP: u.HTTP || v.HTTP, TCP: u.TCP || v.TCP, HighPriority: u.HighPriority || v.HighPriority,
		RetriesOtherPriorities: u.RetriesOtherPriorities || v.RetriesOtherPriorities, FailsOver: u.FailsOver || v.FailsOver,
	}
}

// Usages returns the usage of every cluster that a route or TCP proxy names.
func (t *Table) Usages() map[string]Usage {
	usages := map[string]Usage{}
	add := func(name string, u Usage) {
		usages[name] = usages[name].Union(u)
	}
	for _, c := range t.chains {
		add(c.tcp.GetCluster(), Usage{TCP: true})
		for _, weighted := range c.tcp.GetWeightedClusters().GetClusters() {
			add(weighted.GetName(), Usage{TCP: true})
		}
	}
	t.eachRoute(func(host *routev3.VirtualHost, r *routev3.Route) {
		action := r.GetRoute()
		u := Usage{HTTP: true, HighPriority: action.GetPriority() == corev3.RoutingPriority_HIGH, RetriesOtherPriorities: retriesOtherPriorities(host, action)}
		add(action.GetCluster(), u)
		for _, weighted := range action.GetWeightedClusters().GetClusters() {
			add(weighted.GetName(), u)
		}
	})
	return usages
}

func (t *Table) eachRoute(visit func(*routev3.VirtualHost, *routev3.Route)) {
	for _, c := range t.chains {
		for _, host := range c.config.GetVirtualHosts() {
			for _, r := range host.GetRoutes() {
				visit(host, r)
			}
		}
	}
}

// retriesOtherPriorities looks at the route's retry policy, which replaces that of the virtual host entirely.
func retriesOtherPriorities(host *routev3.VirtualHost, action *routev3.RouteAction) bool {
	return cmp.Or(action.GetRetryPolicy(), host.GetRetryPolicy()).GetRetryPriority() != nil
}
