package lint

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	wrrlocalityv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/wrr_locality/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// The implementations that reject something. conformance/e2e confirms the findings against C-core and grpc-js.
const (
	cCoreRejects    = "gRPC C-core rejects"
	jsRejects       = "grpc-js rejects"
	javaAndJSReject = "grpc-java and grpc-js reject"
	allReject       = "gRPC C-core, grpc-java and grpc-js reject"
)

// grpcPortability reports what grpc-go accepts and other gRPC implementations reject.
func grpcPortability(c *Context, report func(diag.Problem)) {
	if !slices.Contains(c.Clients, diag.GRPC) {
		return
	}
	warn := func(at diag.Path, who, what string) {
		report(diag.Problem{Rule: "grpc-not-portable", Path: at, Message: who + " " + what + ", although grpc-go accepts it"})
	}

	if c.Cluster != nil && c.Cluster.Message != nil {
		policy := c.Policy(diag.GRPC)
		if p := policy.Find("least_request"); p != nil && len(policy.Refusals) == 0 && !cCoreFindsPolicy(c.Cluster.Message.GetLoadBalancingPolicy()) {
			warn(p.Path, cCoreRejects, "least_request unless another policy follows it in load_balancing_policy")
		}
	}

	if c.Cluster != nil && !slices.Contains([]string{policy.TypeEDS, policy.TypeStatic}, policy.ClusterType(c.Cluster.Message)) {
		return // a DNS cluster's assignment is not read as an EDS resource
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
				warn(endpointPath(i, j), who, what)
			}
		}
	}
	if slices.ContainsFunc(groups, lacksWeight) {
		checkUnweightedLocalities(groups, func(i int, what string) {
			warn(diag.Path{}.Field("endpoints").Index(i), jsRejects, "a locality without a weight that "+what)
		})
	}
}

// cCoreFindsPolicy reports whether a list has a policy for C-core, which passes over least_request.
func cCoreFindsPolicy(list *clusterv3.LoadBalancingPolicy) bool {
	for _, item := range list.GetPolicies() {
		config := item.GetTypedExtensionConfig().GetTypedConfig()
		switch strings.TrimPrefix(string(config.MessageName()), envoyapi.PolicyPackage) {
		case "wrr_locality.v3.WrrLocality":
			var wrapper wrrlocalityv3.WrrLocality
			return config.UnmarshalTo(&wrapper) == nil && cCoreFindsPolicy(wrapper.GetEndpointPickingPolicy())
		case "round_robin.v3.RoundRobin", "ring_hash.v3.RingHash", "pick_first.v3.PickFirst",
			"client_side_weighted_round_robin.v3.ClientSideWeightedRoundRobin",
			"xds.type.v3.TypedStruct", "udpa.type.v1.TypedStruct": // the application may have registered a custom policy
			return true
		}
	}
	return false
}

func lacksWeight(g *endpointv3.LocalityLbEndpoints) bool {
	return g.GetLoadBalancingWeight().GetValue() == 0
}

func unportableAddress(group *endpointv3.LocalityLbEndpoints, ep *endpointv3.LbEndpoint) (who, what string) {
	socket := ep.GetEndpoint().GetAddress().GetSocketAddress()
	if _, err := netip.ParseAddr(socket.GetAddress()); err != nil {
		// C-core skips other endpoints before it reads their addresses.
		read := []corev3.HealthStatus{corev3.HealthStatus_UNKNOWN, corev3.HealthStatus_HEALTHY, corev3.HealthStatus_DRAINING}
		switch {
		case lacksWeight(group):
			who = jsRejects
		case slices.Contains(read, ep.GetHealthStatus()):
			who = allReject
		default:
			who = javaAndJSReject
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
