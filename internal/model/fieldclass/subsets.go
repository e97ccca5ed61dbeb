package fieldclass

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	luav3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/lua/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// MayChooseSubset reports whether a filter of a listener or of its connection manager can give a request the envoy.lb metadata
// that selects a subset. It reads all routes, because each may have settings for a filter. Any argument may be nil.
func MayChooseSubset(l *listenerv3.Listener, m *hcmv3.HttpConnectionManager, routes *routev3.RouteConfiguration) bool {
	return setsSubsetLabels(l) || slices.ContainsFunc(m.GetHttpFilters(), func(f *hcmv3.HttpFilter) bool {
		return maySetLabels("http", f.GetName(), f.GetTypedConfig(), routes)
	})
}

// MayChooseTCPSubset is MayChooseSubset for the listener filters and network filters before a TCP proxy.
func MayChooseTCPSubset(l *listenerv3.Listener, chain *listenerv3.FilterChain) bool {
	inListener := func(f *listenerv3.ListenerFilter) bool {
		return maySetLabels("listener", f.GetName(), f.GetTypedConfig(), nil)
	}
	inChain := func(f *listenerv3.Filter) bool { return maySetLabels("network", f.GetName(), f.GetTypedConfig(), nil) }
	return setsSubsetLabels(l) || slices.ContainsFunc(l.GetListenerFilters(), inListener) || slices.ContainsFunc(chain.GetFilters(), inChain)
}

// setsSubsetLabels reports whether the settings of a listener filter name the envoy.lb metadata, as a rule of proxy_protocol can.
func setsSubsetLabels(l *listenerv3.Listener) bool {
	return slices.ContainsFunc(l.GetListenerFilters(), func(f *listenerv3.ListenerFilter) bool { return namesLabels(f.GetTypedConfig()) })
}

// opaqueFilter matches the filters that run native code or wrap other filters. Wasm cannot write dynamic metadata.
var opaqueFilter = lazy.Regexp(`golang|dynamic_modules|composite|filter_chain`)

func maySetLabels(layer, name string, config *anypb.Any, routes *routev3.RouteConfiguration) bool {
	kind, isKnown := strings.CutPrefix(FilterKind(name, config), "extensions.filters."+layer+".")
	canWriteAnyNamespace := kind == "lua" || kind == "ext_proc" || strings.Contains(kind, "metadata")
	switch {
	case Filter(name, config) != Shares:
		return false
	case !isKnown, opaqueFilter().MatchString(kind):
		return true
	case !canWriteAnyNamespace:
		return false
	case config == nil: // ECDS supplies the settings
		return true
	}

	settings := append(overridesOf(name, routes), config)
	if slices.ContainsFunc(settings, namesLabels) {
		return true
	}
	return kind == "lua" && runsUnseenLua(settings)
}

func namesLabels(config *anypb.Any) bool {
	return bytes.Contains(config.GetValue(), []byte("envoy.lb"))
}

// overridesOf returns a filter's entries in typed_per_filter_config, at every level.
func overridesOf(filter string, routes *routev3.RouteConfiguration) (overrides []*anypb.Any) {
	add := func(level map[string]*anypb.Any) {
		if config := level[filter]; config != nil {
			overrides = append(overrides, config)
		}
	}

	add(routes.GetTypedPerFilterConfig())
	for _, host := range routes.GetVirtualHosts() {
		add(host.GetTypedPerFilterConfig())
		for _, r := range host.GetRoutes() {
			add(r.GetTypedPerFilterConfig())
			for _, weighted := range r.GetRoute().GetWeightedClusters().GetClusters() {
				add(weighted.GetTypedPerFilterConfig())
			}
		}
	}
	return overrides
}

// loadsLua matches a call that loads more code, also through pcall.
var loadsLua = lazy.Regexp(`\b(require|dofile|loadfile|loadstring)\s*[("'\[,]|\bload\s*\(`)

// runsUnseenLua reports whether a Lua filter has code outside its settings. If no script defines a handler, a placeholder
// probably stands for it.
func runsUnseenLua(settings []*anypb.Any) bool {
	hasHandler := false
	for _, config := range settings {
		for _, script := range luaScripts(config) {
			code := script.GetInlineString() + string(script.GetInlineBytes())
			isElsewhere := script.GetFilename() != "" || script.GetEnvironmentVariable() != ""
			hasPlaceholder := strings.Contains(code, "${")
			if isElsewhere || hasPlaceholder || loadsLua().MatchString(code) {
				return true
			}
			hasHandler = hasHandler || strings.Contains(code, "envoy_on_")
		}
	}
	return !hasHandler
}

// luaScripts returns the scripts in some settings of a Lua filter. Those that are not set are nil or empty.
func luaScripts(config *anypb.Any) []*corev3.DataSource {
	switch settings := envoyapi.Settings(config).(type) {
	case *routev3.FilterConfig:
		return luaScripts(settings.GetConfig())
	case *luav3.LuaPerRoute:
		return []*corev3.DataSource{settings.GetSourceCode()}
	case *luav3.Lua:
		inline := &corev3.DataSource_InlineString{InlineString: settings.GetInlineCode()} //nolint:staticcheck // Envoy still runs it
		defaults := []*corev3.DataSource{settings.GetDefaultSourceCode(), {Specifier: inline}}
		return slices.AppendSeq(defaults, maps.Values(settings.GetSourceCodes()))
	}
	return nil
}
