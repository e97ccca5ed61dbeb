package lint

import (
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleTLSInspectorMissing = "tls-inspector-missing"

// inspectors reports the first filter chain that matches on something which no listener filter detects.
func (k configCheck) inspectors(l *listenerv3.Listener, at diag.Path) {
	has := func(kind string) bool {
		return slices.ContainsFunc(l.GetListenerFilters(), func(f *listenerv3.ListenerFilter) bool {
			return fieldclass.FilterKind(f.GetName(), f.GetTypedConfig()) == "extensions.filters.listener."+kind
		})
	}
	// A filter that edsctl does not know may do the same job.
	if has("tls_inspector") || len(fieldclass.UnmodelledFilters(l.GetListenerFilters())) > 0 {
		return
	}

	hasHTTPInspector := has("http_inspector")
	canMatch := func(chain *listenerv3.FilterChain) bool { return undetectedField(chain, hasHTTPInspector) == "" }
	k.isNeeded = func() bool {
		isHandedConnections := l.GetBindToPort() != nil && !l.GetBindToPort().GetValue() // another listener may have inspected them
		return !isHandedConnections && l.GetDefaultFilterChain() == nil && !slices.ContainsFunc(l.GetFilterChains(), canMatch)
	}

	for i, chain := range l.GetFilterChains() {
		field := undetectedField(chain, hasHTTPInspector)
		if field == "" {
			continue
		}

		p := problemf(ruleTLSInspectorMissing, at.Field("filter_chains").Index(i).Field("filter_chain_match").Field(field),
			"%s never matches, because the listener has no TLS inspector", field)
		p.Hint = "add envoy.filters.listener.tls_inspector to listener_filters"
		if k.isNeeded() {
			k.reportFailures(p)
		} else {
			k.warn(p)
		}
		return
	}
}

// undetectedField returns a field of a chain's match that no connection meets without a TLS inspector, or "".
func undetectedField(chain *listenerv3.FilterChain, hasHTTPInspector bool) string {
	switch match := chain.GetFilterChainMatch(); {
	case len(match.GetServerNames()) > 0:
		return "server_names"
	case match.GetTransportProtocol() == "tls":
		return "transport_protocol"
	case len(match.GetApplicationProtocols()) > 0 && !hasHTTPInspector:
		return "application_protocols"
	}
	return ""
}
