package failover

import (
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/pkg/eds"
)

// MayConnect is false if every address of a host has port 0, or names an internal listener that the proxy lacks. b may be nil.
func MayConnect(b *eds.Bootstrap, host *endpointv3.Endpoint) bool {
	isOpen := func(a *endpointv3.Endpoint_AdditionalAddress) bool { return mayConnectTo(b, a.GetAddress()) }
	return mayConnectTo(b, host.GetAddress()) || slices.ContainsFunc(host.GetAdditionalAddresses(), isOpen)
}

// ReachesNoHost reports whether an assignment lists hosts, and MayConnect is false for each.
func ReachesNoHost(r *eds.Resource) (reachesNone bool) {
	for _, group := range r.Assignment.GetEndpoints() {
		if group.GetLedsClusterLocalityConfig() != nil {
			return false
		}
		for _, e := range group.GetLbEndpoints() {
			if MayConnect(r.Bootstrap, e.GetEndpoint()) {
				return false
			}
			reachesNone = true
		}
	}
	return reachesNone
}

func mayConnectTo(b *eds.Bootstrap, a *corev3.Address) bool {
	if internal := a.GetEnvoyInternalAddress(); internal != nil && b != nil {
		return b.HasInternalListener && !LacksInternalListener(b, internal.GetServerListenerName())
	}

	socket := a.GetSocketAddress()
	return !HasPortZero(socket) || socket.GetResolverName() != ""
}

// HasPortZero reports whether an address has a port_value, which is 0.
func HasPortZero(s *corev3.SocketAddress) bool {
	port, isNumber := s.GetPortSpecifier().(*corev3.SocketAddress_PortValue)
	return isNumber && port.PortValue == 0
}

// LacksInternalListener reports whether a bootstrap has all listeners of its proxy, and no internal one with the name.
func LacksInternalListener(b *eds.Bootstrap, name string) bool {
	dynamic := b.Message.GetDynamicResources()
	hasLDS := dynamic.GetLdsConfig() != nil || dynamic.GetLdsResourcesLocator() != ""
	if b.Message == nil || hasLDS || name == "" || eds.HasPlaceholder(name) {
		return false
	}

	return !slices.ContainsFunc(b.Message.GetStaticResources().GetListeners(), func(l *listenerv3.Listener) bool {
		mayHaveName := l.GetName() == name || eds.HasPlaceholder(l.GetName())
		return mayHaveName && l.GetInternalListener() != nil
	})
}
