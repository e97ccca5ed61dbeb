package fieldclass

import (
	"bytes"
	"slices"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// MayPreempt reports whether a filter of a connection manager may fetch a route's cluster on demand, or run code that answers in
// its place or chooses another route. Either argument may be nil.
func MayPreempt(m *hcmv3.HttpConnectionManager, routes *routev3.RouteConfiguration) bool {
	return slices.ContainsFunc(m.GetHttpFilters(), func(f *hcmv3.HttpFilter) bool {
		if f.GetDisabled() {
			return false
		}

		switch f.GetTypedConfig().MessageName().Name() {
		case "OnDemand", "Wasm", "ExternalProcessor", "DynamicModuleFilter":
			return true
		case "Lua":
			settings := append(overridesOf(f.GetName(), routes), f.GetTypedConfig())
			return runsUnseenLua(settings) || mayLeaveRoute(visibleLua(settings), routes)
		}
		return false
	})
}

var (
	luaComment     = lazy.Regexp(`(?m)^\s*--.*|--[^"'\n]*$`)
	luaRespond     = lazy.Regexp(`[:.]\s*respond\b|\[["']respond["']`)
	luaHeaderWrite = lazy.Regexp(`:\s*(?:add|replace|remove)\s*\(\s*["']([^"']+)`)
)

// visibleLua returns the code in the settings of a filter, without its comments.
func visibleLua(settings []*anypb.Any) string {
	var code strings.Builder
	for _, config := range settings {
		for _, script := range luaScripts(config) {
			code.WriteString(script.GetInlineString() + string(script.GetInlineBytes()) + "\n")
		}
	}
	return luaComment().ReplaceAllString(code.String(), "")
}

// mayLeaveRoute reports whether Lua calls respond, or writes a header that routes match, after which Envoy chooses the route again.
func mayLeaveRoute(code string, routes *routev3.RouteConfiguration) bool {
	if luaRespond().MatchString(code) {
		return true
	}

	count, isMatched := 0, map[string]bool{":path": true, ":authority": true, "host": true}
	for _, host := range routes.GetVirtualHosts() {
		count += len(host.GetRoutes())
		for _, r := range host.GetRoutes() {
			for _, h := range r.GetMatch().GetHeaders() {
				isMatched[strings.ToLower(h.GetName())] = true
			}
		}
	}

	reroutes := func(write []string) bool { return isMatched[strings.ToLower(write[1])] }
	return count > 1 && (strings.Contains(code, "clearRouteCache") || slices.ContainsFunc(luaHeaderWrite().FindAllStringSubmatch(code, -1), reroutes))
}

// MayChooseTCPCluster reports whether a filter before a TCP proxy may send a connection to another cluster than the proxy names.
// That excuses failures, and few filters do it, so their settings must say so.
func MayChooseTCPCluster(l *listenerv3.Listener, chain *listenerv3.FilterChain) bool {
	setsCluster := func(config *anypb.Any) bool {
		return bytes.Contains(config.GetValue(), []byte("envoy.tcp_proxy.cluster"))
	}
	inListener := func(f *listenerv3.ListenerFilter) bool { return setsCluster(f.GetTypedConfig()) }
	inChain := func(f *listenerv3.Filter) bool {
		return FilterKind(f.GetName(), f.GetTypedConfig()) == "extensions.filters.network.sni_cluster" && mayKnowServerName(l, chain) ||
			setsCluster(f.GetTypedConfig())
	}
	return slices.ContainsFunc(l.GetListenerFilters(), inListener) || slices.ContainsFunc(chain.GetFilters(), inChain)
}

// mayKnowServerName is false if nothing reads the TLS handshake. A listener without a port gets connections that another has read.
func mayKnowServerName(l *listenerv3.Listener, chain *listenerv3.FilterChain) bool {
	isHandedConnections := l.GetInternalListener() != nil || l.GetBindToPort() != nil && !l.GetBindToPort().GetValue()
	inspects := func(f *listenerv3.ListenerFilter) bool {
		return FilterKind(f.GetName(), f.GetTypedConfig()) == "extensions.filters.listener.tls_inspector"
	}
	return isHandedConnections || chain.GetTransportSocket() != nil || slices.ContainsFunc(l.GetListenerFilters(), inspects)
}
