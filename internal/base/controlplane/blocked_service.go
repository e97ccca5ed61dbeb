package controlplane

import (
	"net/netip"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
)

const passthroughChain = "PassthroughFilterChain"

// IsBlockedService recognizes the TCP chain of a service that leads to the black hole. Only a listener for all addresses, a default
// chain and Istio's passthrough chain take the connections that belong to no service.
func IsBlockedService(cluster string, l *listenerv3.Listener, chain *listenerv3.FilterChain) bool {
	ip, err := netip.ParseAddr(l.GetAddress().GetSocketAddress().GetAddress())
	isForOneService := err == nil && !ip.IsUnspecified()
	isFallback := chain == l.GetDefaultFilterChain() || chain.GetName() == passthroughChain
	return cluster == blackHoleCluster && isForOneService && !isFallback
}
