package deployment

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/eds"
)

// Sender is a route or a TCP proxy, with one of the clusters that it names.
type Sender struct {
	Chain    *Chain
	Host     *routev3.VirtualHost                   // nil for a TCP proxy
	Route    *routev3.Route                         // nil for a TCP proxy
	Weighted *routev3.WeightedCluster_ClusterWeight // nil unless the route has weighted clusters
	Cluster  string                                 // empty if it names none
}

// Senders returns the routes and TCP proxies that lead to a cluster, directly or through an aggregate cluster. d may be nil.
func (d *Deployment) Senders(cluster string) []Sender {
	if d == nil || cluster == "" {
		return nil
	}
	d.routing.indexSenders.Do(func() { d.routing.senders = sendersByCluster(d.Chains(), d.aggregates) })
	return d.routing.senders[cluster]
}

func sendersByCluster(chains []*Chain, aggregates []*eds.Cluster) map[string][]Sender {
	all := map[string][]Sender{}
	for _, c := range chains {
		for _, s := range c.senders() {
			all[s.Cluster] = append(all[s.Cluster], s)
		}
	}

	for _, aggregate := range aggregates {
		name := aggregate.Message.GetName()
		direct := slices.DeleteFunc(slices.Clone(all[name]), func(s Sender) bool { return s.Cluster != name }) // Envoy does not nest aggregates
		for _, member := range eds.AggregateMembers(aggregate.Message) {
			all[member] = append(all[member], direct...)
		}
	}
	return all
}

func (c *Chain) senders() []Sender {
	all := []Sender{{Chain: c, Cluster: c.TCP.GetCluster()}}
	for _, weighted := range c.TCP.GetWeightedClusters().GetClusters() {
		all = append(all, Sender{Chain: c, Cluster: weighted.GetName()})
	}

	for _, host := range c.Config.GetVirtualHosts() {
		for _, r := range host.GetRoutes() {
			all = append(all, Sender{Chain: c, Host: host, Route: r, Cluster: r.GetRoute().GetCluster()})
			for _, weighted := range r.GetRoute().GetWeightedClusters().GetClusters() {
				all = append(all, Sender{Chain: c, Host: host, Route: r, Weighted: weighted, Cluster: weighted.GetName()})
			}
		}
	}
	return all
}

// choosesAtRunTime reports whether a header or a plugin names the cluster.
func (s Sender) choosesAtRunTime() bool {
	action := s.Route.GetRoute()
	if action == nil || s.Cluster != "" {
		return false
	}
	return s.Weighted != nil || action.GetWeightedClusters() == nil
}
