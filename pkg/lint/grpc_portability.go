package lint

import (
	"fmt"
	"net/netip"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// The implementations that reject something. conformance/e2e confirms each kind of finding against both.
const (
	cCoreRejects = "gRPC C-core rejects"
	jsRejects    = "grpc-js rejects"
	bothReject   = "gRPC C-core and grpc-js reject"
)

// grpcPortability reports what grpc-go accepts and other gRPC implementations reject.
func grpcPortability(c *Context, report func(diag.Problem)) {
	if !slices.Contains(c.Clients, diag.GRPC) {
		return
	}
	if c.Cluster != nil && !slices.Contains([]string{eds.TypeEDS, eds.TypeStatic}, eds.ClusterType(c.Cluster.Message)) {
		return // a DNS cluster's assignment is not read as an EDS resource
	}
	warn := func(at diag.Path, who, what string) {
		report(diag.Problem{Rule: "grpc-not-portable", Path: at, Message: who + " " + what + ", although grpc-go accepts it"})
	}
	for i, drop := range c.Resource.Assignment.GetPolicy().GetDropOverloads() {
		if drop.GetCategory() == "" || drop.GetDropPercentage() == nil {
			warn(diag.Path{}.Field("policy.drop_overloads").Index(i), cCoreRejects, "a drop_overloads entry that lacks a category or a drop_percentage")
		}
	}
	groups := c.Resource.Assignment.GetEndpoints()
	for i, group := range groups {
		for j, ep := range group.GetLbEndpoints() {
			if who, what := unportableAddress(group, ep); who != "" {
				warn(diag.Path{}.Field("endpoints").Index(i).Field("lb_endpoints").Index(j), who, what)
			}
		}
	}
	if slices.ContainsFunc(groups, lacksWeight) {
		checkUnweightedLocalities(groups, func(i int, what string) {
			warn(diag.Path{}.Field("endpoints").Index(i), jsRejects, "a locality without a weight that "+what)
		})
	}
}

func lacksWeight(g *endpointv3.LocalityLbEndpoints) bool {
	return g.GetLoadBalancingWeight().GetValue() == 0
}

func unportableAddress(group *endpointv3.LocalityLbEndpoints, ep *endpointv3.LbEndpoint) (who, what string) {
	socket := ep.GetEndpoint().GetAddress().GetSocketAddress()
	if _, err := netip.ParseAddr(socket.GetAddress()); err != nil {
		// C-core skips other endpoints before it reads their addresses.
		read := []corev3.HealthStatus{corev3.HealthStatus_UNKNOWN, corev3.HealthStatus_HEALTHY, corev3.HealthStatus_DRAINING}
		if who = jsRejects; !lacksWeight(group) && slices.Contains(read, ep.GetHealthStatus()) {
			who = bothReject
		}
		return who, "an endpoint without an IP address"
	}
	if _, ok := socket.GetPortSpecifier().(*corev3.SocketAddress_PortValue); !ok {
		return jsRejects, "an endpoint without a port_value"
	}
	return "", ""
}

// checkUnweightedLocalities finds the errors that grpc-go misses because it skips localities without a weight.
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
