package decode

import (
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// IsPlain tells that a message is an assignment, or a part of one, with nothing but localities, socket addresses, weights and
// health, all of whose fields every version of Envoy knows: there is nothing to report of it. Most are, and a walk over their fields would
// cost more than their decoding.
func IsPlain(m protoreflect.Message) bool {
	switch m := m.Interface().(type) {
	case *endpointv3.ClusterLoadAssignment:
		if hasUnknown(m) || m.GetPolicy() != nil || len(m.GetNamedEndpoints()) > 0 {
			return false
		}
		for _, group := range m.GetEndpoints() {
			if !isPlainGroup(group) {
				return false
			}
		}
		return true
	case *endpointv3.LbEndpoint:
		return isPlainEndpoint(m)
	}
	return false
}

func isPlainGroup(g *endpointv3.LocalityLbEndpoints) bool {
	hasRareFields := g.GetMetadata() != nil || g.GetLbConfig() != nil || g.GetProximity() != nil
	if hasRareFields || hasUnknown(g) {
		return false
	}
	if locality := g.GetLocality(); locality != nil && hasUnknown(locality) {
		return false
	}
	if weight := g.GetLoadBalancingWeight(); weight != nil && hasUnknown(weight) {
		return false
	}

	for _, ep := range g.GetLbEndpoints() {
		if !isPlainEndpoint(ep) {
			return false
		}
	}
	return true
}

func isPlainEndpoint(ep *endpointv3.LbEndpoint) bool {
	if hasUnknown(ep) || ep.GetMetadata() != nil {
		return false
	}
	if weight := ep.GetLoadBalancingWeight(); weight != nil && hasUnknown(weight) {
		return false
	}

	e := ep.GetEndpoint()
	if e == nil || hasUnknown(e) {
		return false
	}
	hasRareFields := e.GetObservabilityName() != "" || e.GetHealthCheckConfig() != nil || len(e.GetAdditionalAddresses()) > 0
	return !hasRareFields && isPlainAddress(e.GetAddress())
}

func isPlainAddress(address *corev3.Address) bool {
	if address == nil || hasUnknown(address) {
		return false
	}
	socket, ok := address.GetAddress().(*corev3.Address_SocketAddress)
	if !ok || hasUnknown(socket.SocketAddress) {
		return false
	}
	return socket.SocketAddress.GetNetworkNamespaceFilepath() == "" && socket.SocketAddress.GetResolverName() == ""
}

func hasUnknown(m proto.Message) bool { return len(m.ProtoReflect().GetUnknown()) > 0 }
