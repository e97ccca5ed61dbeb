package lint

import (
	"fmt"
	"net/netip"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
)

// grpcPortability reports what only grpc-js rejects, unless the user has named the libraries. conformance/e2e confirms it.
func grpcPortability(c *Context, report func(diag.Problem)) {
	if !slices.Contains(c.Clients, diag.GRPC) || c.Libraries != diag.AllLibraries || !c.isEDSForGRPC() {
		return
	}
	warn := func(at diag.Path, what string) { report(problemf("grpc-not-portable", at, "grpc-js rejects %s", what)) }

	groups := c.Resource.Assignment.GetEndpoints()
	for i, group := range groups {
		for j, ep := range group.GetLbEndpoints() {
			if what := unportableAddress(group, ep); what != "" {
				warn(endpointPath(i, j), what)
			}
		}
	}
	if slices.ContainsFunc(groups, lacksWeight) {
		checkUnweightedLocalities(groups, func(i int, what string) { warn(groupPath(i), "a locality without a weight that "+what) })
	}
}

func lacksWeight(g *endpointv3.LocalityLbEndpoints) bool {
	return g.GetLoadBalancingWeight().GetValue() == 0
}

func unportableAddress(group *endpointv3.LocalityLbEndpoints, ep *endpointv3.LbEndpoint) string {
	socket := ep.GetEndpoint().GetAddress().GetSocketAddress()
	_, err := netip.ParseAddr(socket.GetAddress())
	_, hasPort := socket.GetPortSpecifier().(*corev3.SocketAddress_PortValue)
	switch {
	case err != nil && lacksWeight(group): // with a weight, it is an error
		return "an endpoint without an IP address"
	case err == nil && !hasPort:
		return "an endpoint without a port_value"
	}
	return ""
}

// checkUnweightedLocalities finds the errors that the other libraries miss because they skip localities without a weight.
func checkUnweightedLocalities(groups []*endpointv3.LocalityLbEndpoints, warn func(group int, what string)) {
	placeKey := func(g *endpointv3.LocalityLbEndpoints) string {
		l := g.GetLocality()
		return fmt.Sprintf("%d %q %q %q", g.GetPriority(), l.GetRegion(), l.GetZone(), l.GetSubZone())
	}
	addressKey := func(ep *endpointv3.LbEndpoint) string {
		socket := ep.GetEndpoint().GetAddress().GetSocketAddress()
		return fmt.Sprintf("%s:%d", socket.GetAddress(), socket.GetPortValue())
	}
	priorities, places, addresses := map[uint32]bool{}, map[string]int{}, map[string]int{}
	for _, g := range groups {
		priorities[g.GetPriority()] = true
		places[placeKey(g)]++
		for _, ep := range g.GetLbEndpoints() {
			addresses[addressKey(ep)]++
		}
	}
	for i, g := range groups {
		switch {
		case !lacksWeight(g) || g.GetLocality() == nil:
		case g.GetPriority() > 0 && !priorities[g.GetPriority()-1]:
			warn(i, "skips a priority")
		case places[placeKey(g)] > 1:
			warn(i, "occurs twice in its priority")
		case slices.ContainsFunc(g.GetLbEndpoints(), func(ep *endpointv3.LbEndpoint) bool { return addresses[addressKey(ep)] > 1 }):
			warn(i, "has a duplicate address")
		}
	}
}
