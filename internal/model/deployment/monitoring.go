package deployment

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"

	"github.com/edsctl/edsctl/internal/base/controlplane"
)

// IsMonitoring reports whether a connection manager, which may be nil, serves only the proxy's own readiness, statistics or
// admin pages. Control planes add such listeners to every proxy. They accept any host, but carry no user traffic.
func IsMonitoring(m *hcmv3.HttpConnectionManager) bool {
	monitors := slices.ContainsFunc(m.GetHttpFilters(), func(f *hcmv3.HttpFilter) bool {
		return strings.HasSuffix(f.GetTypedConfig().GetTypeUrl(), ".health_check.v3.HealthCheck")
	})
	hosts := m.GetRouteConfig().GetVirtualHosts()
	if len(hosts) != 1 || !slices.Contains(hosts[0].GetDomains(), "*") || len(hosts[0].GetRoutes()) == 0 {
		return false
	}
	for _, r := range hosts[0].GetRoutes() {
		switch path := cmp.Or(r.GetMatch().GetPath(), r.GetMatch().GetPrefix()); {
		case controlplane.IsMonitoringRoute(path, r.GetRoute().GetCluster()):
			monitors = true
		case r.GetDirectResponse() == nil, r.GetDirectResponse().GetStatus() == http.StatusServiceUnavailable: // a maintenance page
			return false
		}
	}
	return monitors
}
