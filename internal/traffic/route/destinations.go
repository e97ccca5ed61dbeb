package route

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

// Destinations describes where the chains of one listener send requests, keyed by the requests. The order of chains and virtual
// hosts has no effect on the result.
func Destinations(chains []*deployment.Chain) map[string]string {
	all := map[string][]string{}
	for _, c := range chains {
		add := func(requests, destination string) {
			key := requests + describeConnections(c)
			all[key] = append(all[key], destination)
		}
		switch {
		case c.TCP != nil:
			weight := (*tcpv3.TcpProxy_WeightedCluster_ClusterWeight).GetWeight
			add("connections", describeClusters(c.TCP.GetCluster(), c.TCP.GetWeightedClusters().GetClusters(), weight))
		case c.HTTP.GetRds() != nil:
			add("requests", "route configuration "+c.HTTP.GetRds().GetRouteConfigName())
		}
		for _, host := range c.HTTP.GetRouteConfig().GetVirtualHosts() {
			domains := strings.Join(slices.Sorted(slices.Values(host.GetDomains())), ", ")
			for i, r := range host.GetRoutes() {
				add(fmt.Sprintf("routes[%d] of %s (%s)", i, domains, describeMatch(r.GetMatch())), describeDestination(r))
			}
		}
	}
	out := map[string]string{}
	for requests, destinations := range all {
		slices.Sort(destinations)
		out[requests] = strings.Join(slices.Compact(destinations), " or ")
	}
	return out
}

// describeConnections leaves out addresses, which differ between replicas.
func describeConnections(c *deployment.Chain) string {
	match := c.Filters.GetFilterChainMatch()
	text := ""
	if names := match.GetServerNames(); len(names) > 0 {
		text = " to " + strings.Join(slices.Sorted(slices.Values(names)), ", ")
	}
	if port := match.GetDestinationPort(); port != nil {
		text += fmt.Sprint(" on port ", port.GetValue())
	}
	return text
}

func describeDestination(r *routev3.Route) string {
	switch action := r.GetRoute(); {
	case action != nil:
		return describeClusters(action.GetCluster(), action.GetWeightedClusters().GetClusters(), routeWeight)
	case r.GetRedirect() != nil:
		return "a redirect"
	case r.GetDirectResponse() != nil:
		return fmt.Sprint("direct response ", r.GetDirectResponse().GetStatus())
	}
	return "no cluster"
}

func routeWeight(c *routev3.WeightedCluster_ClusterWeight) uint32 { return c.GetWeight().GetValue() }

func describeClusters[C interface{ GetName() string }](single string, weighted []C, weight func(C) uint32) string {
	var parts []string
	for _, c := range weighted {
		parts = append(parts, fmt.Sprintf("%s (weight %d)", c.GetName(), weight(c)))
	}
	slices.Sort(parts)
	return "cluster " + cmp.Or(single, strings.Join(parts, " and "), "chosen at run time")
}
