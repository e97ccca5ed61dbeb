package route

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/anypb"
)

// neutralFilters may reject or answer a request, but do not change where a forwarded one goes. They are named by their
// package under envoy.extensions.filters.
var neutralFilters = []string{
	"http.adaptive_concurrency", "http.admission_control", "http.bandwidth_limit", "http.basic_auth", "http.buffer",
	"http.cdn_loop", "http.compressor", "http.cors", "http.csrf", "http.decompressor", "http.fault", "http.grpc_stats",
	"http.grpc_web", "http.health_check", "http.local_ratelimit", "http.ratelimit", "http.rbac", "http.router", "http.tap",
	"network.connection_limit", "network.http_connection_manager", "network.local_ratelimit", "network.mongo_proxy",
	"network.ratelimit", "network.rbac", "network.tcp_proxy", "network.zookeeper_proxy",
}

// neutralNames are neutral filters whose types are not part of Envoy's API.
var neutralNames = []string{"envoy.filters.http.router", "istio.alpn", "istio.metadata_exchange", "istio.stats"}

// noteFilters names the extensions that can change the route, the cluster or the endpoint.
func (s *splitter) noteFilters() {
	var names []string
	add := func(name string, config *anypb.Any) {
		message := string(config.MessageName())
		kind, _, _ := strings.Cut(strings.TrimPrefix(message, "envoy.extensions.filters."), ".v3.")
		if !slices.Contains(neutralFilters, kind) && !slices.Contains(neutralNames, name) {
			names = append(names, cmp.Or(name, message))
		}
	}
	c := s.chain
	for _, f := range c.Filters.GetFilters() {
		add(f.GetName(), f.GetTypedConfig())
	}
	for _, e := range c.HTTP.GetEarlyHeaderMutationExtensions() {
		add(e.GetName(), e.GetTypedConfig())
	}
	for _, f := range c.HTTP.GetHttpFilters() {
		add(f.GetName(), f.GetTypedConfig())
	}
	if len(names) > 0 {
		s.note("filters", "filters that can change where a request goes are not modelled, and the shares assume that they do not: %s", strings.Join(names, ", "))
	}
	if c.Listener == nil {
		s.note("no-listener", "no listener in the input uses this route configuration, so its filters and path normalization are not known")
	}
}
