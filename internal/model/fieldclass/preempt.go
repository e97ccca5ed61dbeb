package fieldclass

import (
	"bytes"
	"regexp"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/types/known/anypb"
)

// MayPreempt reports whether a filter of a connection manager may fetch a route's cluster on demand, or run code that answers in
// its place. Either argument may be nil.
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
			return runsUnseenLua(settings) || slices.ContainsFunc(settings, callsRespond)
		}
		return false
	})
}

var (
	luaCommentLine = regexp.MustCompile(`(?m)^\s*--.*`)
	luaRespond     = regexp.MustCompile(`[:.]\s*respond\b|\[["']respond["']`)
)

func callsRespond(config *anypb.Any) bool {
	for _, script := range luaScripts(config) {
		code := script.GetInlineString() + string(script.GetInlineBytes())
		if luaRespond.MatchString(luaCommentLine.ReplaceAllString(code, "")) {
			return true
		}
	}
	return false
}

// MayChooseTCPCluster reports whether a filter before a TCP proxy may send a connection to another cluster than the proxy names.
// That excuses failures, and few filters do it, so their settings must say so.
func MayChooseTCPCluster(l *listenerv3.Listener, chain *listenerv3.FilterChain) bool {
	setsCluster := func(config *anypb.Any) bool {
		return bytes.Contains(config.GetValue(), []byte("envoy.tcp_proxy.cluster"))
	}
	inListener := func(f *listenerv3.ListenerFilter) bool { return setsCluster(f.GetTypedConfig()) }
	inChain := func(f *listenerv3.Filter) bool {
		return FilterKind(f.GetName(), f.GetTypedConfig()) == "extensions.filters.network.sni_cluster" || setsCluster(f.GetTypedConfig())
	}
	return slices.ContainsFunc(l.GetListenerFilters(), inListener) || slices.ContainsFunc(chain.GetFilters(), inChain)
}
