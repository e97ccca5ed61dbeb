package deployment

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Sender is a route or a TCP proxy, with one of the clusters that it names.
type Sender struct {
	Chain    *Chain
	Host     *routev3.VirtualHost                   // nil for a TCP proxy
	Route    *routev3.Route                         // nil for a TCP proxy
	Index    int                                    // of Route in Host
	Weighted *routev3.WeightedCluster_ClusterWeight // nil unless the route has weighted clusters
	Cluster  string                                 // empty if it names none

	WeightedTCP *tcpv3.TcpProxy_WeightedCluster_ClusterWeight // nil unless a TCP proxy has weighted clusters
}

// Senders returns the routes and TCP proxies that lead to a cluster, directly or through an aggregate cluster. d may be nil.
func (d *Deployment) Senders(cluster string) []Sender {
	if d == nil || cluster == "" {
		return nil
	}
	return d.allSenders()[cluster]
}

func (d *Deployment) allSenders() map[string][]Sender {
	d.routing.indexSenders.Do(func() { d.routing.senders = sendersByCluster(d.Chains(), d.aggregates) })
	return d.routing.senders
}

// MayLackSenders reports whether listeners or routes that the input lacks could lead to any cluster.
func (d *Deployment) MayLackSenders() bool {
	lacksListeners, hidesSenders := d.gaps()
	hasListeners := d.hasServedListeners || !lacksListeners
	return !hasListeners || hidesSenders
}

// HasUnknownRoutes is MayLackSenders, except that it is false for the complete dump of a proxy with LDS.
func (d *Deployment) HasUnknownRoutes() bool { return d.MayLackSenders() && !d.HasAllSenders() }

// LacksRoutesTo reports whether a proxy has routes outside the input, and no known one to a cluster. d may be nil.
func (d *Deployment) LacksRoutesTo(cluster string) bool {
	return d != nil && d.Bootstrap != nil && d.MayLackSenders() && len(d.Senders(cluster)) == 0
}

// HasAllSenders reports whether the input has routes, and lacks none. A dump has the listeners of LDS in its bootstrap's file.
func (d *Deployment) HasAllSenders() bool {
	lacksListeners, hidesSenders := d.gaps()
	hasListeners := d.dumped || !lacksListeners
	return len(d.Chains()) > 0 && hasListeners && !hidesSenders
}

func (d *Deployment) gaps() (lacksListeners, hidesSenders bool) {
	d.routing.findGaps.Do(func() {
		d.routing.lacksListeners = d.LacksListeners()
		d.routing.hidesSenders = slices.ContainsFunc(d.Chains(), (*Chain).hidesSenders)
	})
	return d.routing.lacksListeners, d.routing.hidesSenders
}

func (c *Chain) hidesSenders() bool {
	isUnread := c.Config == nil && c.TCP == nil
	mayBeReplaced := func(s Sender) bool {
		return len(c.Config.GetRouteSpecifiers())+len(s.Host.GetRouteSpecifiers())+len(s.Route.GetRouteSpecifiers()) > 0
	}
	return isUnread || c.mayRouteAnywhere() || slices.ContainsFunc(c.senders(), mayBeReplaced)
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
		for _, member := range policy.AggregateMembers(aggregate.Message) {
			all[member] = append(all[member], direct...)
		}
	}
	return all
}

func (c *Chain) senders() []Sender {
	all := []Sender{{Chain: c, Cluster: c.TCP.GetCluster()}}
	for _, weighted := range c.TCP.GetWeightedClusters().GetClusters() {
		all = append(all, Sender{Chain: c, WeightedTCP: weighted, Cluster: weighted.GetName()})
	}

	for _, host := range c.UsedHosts() {
		for i, r := range host.GetRoutes() {
			all = append(all, Sender{Chain: c, Host: host, Route: r, Index: i, Cluster: r.GetRoute().GetCluster()})
			for _, weighted := range r.GetRoute().GetWeightedClusters().GetClusters() {
				all = append(all, Sender{Chain: c, Host: host, Route: r, Index: i, Weighted: weighted, Cluster: weighted.GetName()})
			}
		}
	}
	return all
}

// MayHaveWeight is false only for a written weight of 0 that no runtime key can replace.
func (s Sender) MayHaveWeight() bool {
	weight := s.Weighted.GetWeight()
	return weight == nil || weight.GetValue() > 0 || s.Route.GetRoute().GetWeightedClusters().GetRuntimeKeyPrefix() != ""
}

// choosesAtRunTime reports whether a header or a plugin names the cluster.
func (s Sender) choosesAtRunTime() bool {
	action := s.Route.GetRoute()
	if action == nil || s.Cluster != "" {
		return false
	}
	return s.Weighted != nil || action.GetWeightedClusters() == nil
}
