package route

import (
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/model/fieldclass"
)

// UndetectedField returns a field of a chain's match that no connection meets because the listener has no TLS inspector, or "".
func UndetectedField(l *listenerv3.Listener, chain *listenerv3.FilterChain) string {
	has := func(kind string) bool {
		return slices.ContainsFunc(l.GetListenerFilters(), func(f *listenerv3.ListenerFilter) bool {
			return fieldclass.FilterKind(f.GetName(), f.GetTypedConfig()) == "extensions.filters.listener."+kind
		})
	}

	// A filter that edsctl does not know may do the same job.
	if has("tls_inspector") || len(fieldclass.UnmodelledFilters(l.GetListenerFilters())) > 0 {
		return ""
	}

	switch match := chain.GetFilterChainMatch(); {
	case len(match.GetServerNames()) > 0:
		return "server_names"
	case match.GetTransportProtocol() == "tls":
		return "transport_protocol"
	case len(match.GetApplicationProtocols()) > 0 && !has("http_inspector"):
		return "application_protocols"
	}
	return ""
}

// MatchesNoConnection reports whether a listener, which may be nil, closes every connection for lack of a TLS inspector.
func MatchesNoConnection(l *listenerv3.Listener) bool {
	isHandedConnections := l.GetBindToPort() != nil && !l.GetBindToPort().GetValue() // another listener may have inspected them
	choosesOtherwise := l.GetDefaultFilterChain() != nil || l.GetFilterChainMatcher() != nil || l.GetFcdsConfig() != nil
	isTCP := l.GetAddress().GetSocketAddress() != nil && !isUDP(l)
	if !isTCP || isHandedConnections || choosesOtherwise || len(l.GetFilterChains()) == 0 {
		return false
	}
	return !slices.ContainsFunc(l.GetFilterChains(), func(chain *listenerv3.FilterChain) bool { return UndetectedField(l, chain) == "" })
}
