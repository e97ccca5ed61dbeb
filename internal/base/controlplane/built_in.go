package controlplane

import (
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
)

// The clusters and virtual hosts that a mesh gives every proxy for the traffic that belongs to no service.
const (
	blackHoleCluster   = "BlackHoleCluster"
	passthroughCluster = "PassthroughCluster"
	inboundPassthrough = "InboundPassthroughCluster"
	kumaClusterPrefix  = "self_transparentproxy_"

	allowAnyHost = "allow_any"
	blockAllHost = "block_all"
)

const outboundPrefix = "outbound|"

// IstioClusterMarks are parts of the names that istiod gives to clusters.
var IstioClusterMarks = []string{outboundPrefix, "outbound_.", "inbound|", "inbound-vip|", passthroughCluster, blackHoleCluster}

// IsOutbound reports whether a cluster is Istio's for a service.
func IsOutbound(cluster string) bool { return strings.HasPrefix(cluster, outboundPrefix) }

// IsBuiltIn reports whether a cluster is a mesh's own, for the traffic that belongs to no service. A user's cluster may have one
// of Istio's names, so the definition and the hosts must fit too. Each is nil if the source does not show it, as in a log.
func IsBuiltIn(name string, definition *clusterv3.Cluster, hosts *endpointv3.ClusterLoadAssignment) bool {
	hasType := func(t clusterv3.Cluster_DiscoveryType) bool {
		return definition.GetClusterType() == nil && definition.GetType() == t
	}

	switch name {
	case blackHoleCluster:
		isStatic := definition == nil || hasType(clusterv3.Cluster_STATIC)
		return isStatic && isEmpty(hosts) && isEmpty(definition.GetLoadAssignment())
	case passthroughCluster, inboundPassthrough, inboundPassthrough + "Ipv4", inboundPassthrough + "Ipv6": // older releases have the last two
		if definition == nil {
			return hasOnlyOriginalDestinations(name, hosts)
		}
		return hasType(clusterv3.Cluster_ORIGINAL_DST)
	}
	return strings.HasPrefix(name, kumaClusterPrefix)
}

func isEmpty(hosts *endpointv3.ClusterLoadAssignment) bool {
	for _, group := range hosts.GetEndpoints() {
		if len(group.GetLbEndpoints()) > 0 {
			return false
		}
	}
	return true
}

// hasOnlyOriginalDestinations recognizes the hosts of an ORIGINAL_DST cluster, which Envoy names like PassthroughCluster192.0.2.1:443.
func hasOnlyOriginalDestinations(cluster string, hosts *endpointv3.ClusterLoadAssignment) bool {
	for _, group := range hosts.GetEndpoints() {
		for _, host := range group.GetLbEndpoints() {
			if !strings.HasPrefix(host.GetEndpoint().GetHostname(), cluster) {
				return false
			}
		}
	}
	return true
}

// BlocksUnknownHosts recognizes the virtual host with which a sidecar refuses the requests that belong to no service.
func BlocksUnknownHosts(host *routev3.VirtualHost) bool {
	routes := host.GetRoutes()
	return host.GetName() == blockAllHost && len(routes) == 1 && routes[0].GetDirectResponse() != nil
}

// IsEmptyGatewayHost recognizes the virtual host that istiod gives a gateway without routes.
func IsEmptyGatewayHost(host *routev3.VirtualHost) bool {
	return strings.HasPrefix(host.GetName(), "blackhole:")
}
