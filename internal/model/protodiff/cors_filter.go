package protodiff

import (
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"

	"github.com/edsctl/edsctl/internal/model/fieldclass"
)

// CORSFilterOf returns the name of the only CORS filter of a connection manager, or "". Routes without a connection manager
// in the input are assumed to use the usual name. A disabled filter does not count, because only an entry under its name
// turns it on.
func CORSFilterOf(manager *hcmv3.HttpConnectionManager) (name string) {
	if manager == nil {
		return "envoy.filters.http.cors"
	}
	for _, f := range manager.GetHttpFilters() {
		if fieldclass.FilterKind(f.GetName(), f.GetTypedConfig()) != "extensions.filters.http.cors" {
			continue
		}
		if name != "" || f.GetDisabled() {
			return ""
		}
		name = f.GetName()
	}
	return name
}

// MixesCORS reports whether a virtual host has policies in both the deprecated and the current form. Envoy ignores the
// deprecated ones of a route if any current one applies to it.
//
//nolint:staticcheck // deprecated, and in use
func MixesCORS(config *routev3.RouteConfiguration, host *routev3.VirtualHost, filter string) bool {
	deprecated := host.GetCors() != nil
	current := config.GetTypedPerFilterConfig()[filter] != nil || host.GetTypedPerFilterConfig()[filter] != nil
	for _, r := range host.GetRoutes() {
		deprecated = deprecated || r.GetRoute().GetCors() != nil
		current = current || r.GetTypedPerFilterConfig()[filter] != nil
	}
	return deprecated && current
}
