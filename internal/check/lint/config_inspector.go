package lint

import (
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleTLSInspectorMissing = "tls-inspector-missing"

// inspectors reports the first filter chain that matches on something which no listener filter detects.
func (k configCheck) inspectors(l *listenerv3.Listener, at diag.Path) {
	k.isNeeded = func() bool { return route.MatchesNoConnection(l) }
	for i, chain := range l.GetFilterChains() {
		field := route.UndetectedField(l, chain)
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
