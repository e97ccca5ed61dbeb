package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Many routes keep only the hosts of their subsets, unless a report such as CSV lists the others.
func TestOverviewOfManyRoutesNeedsOnlyTheirOwnHosts(t *testing.T) {
	t.Parallel()
	const (
		tenants = 110
		label   = "{filter_metadata: {envoy.lb: {tenant: t%d}}}"
		host    = "{endpoint: {address: {socket_address: {address: 10.0.0.1, port_value: %d}}}, health_status: %s, metadata: " + label + "},"
		route   = "{match: {prefix: /%d/}, route: {cluster: web, metadata_match: " + label + "}},"
		proxy   = `static_resources:
  clusters: [{name: web, lb_subset_config: {subset_selectors: [{keys: [tenant]}]}, load_assignment: {cluster_name: web, endpoints: [{lb_endpoints: [%s]}]}}]
  listeners: [{name: http, address: {socket_address: {address: 127.0.0.1, port_value: 80}}, filter_chains: [{filters: [{name: http, typed_config: {
    "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: http,
    http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}],
    route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [%s]}]}}}]}]}]`
	)

	var hosts, routes strings.Builder
	for i := range 3 * tenants {
		health := "HEALTHY"
		if i == 200 {
			health = "UNHEALTHY"
		}
		fmt.Fprintf(&hosts, host, 1000+i, health, i/3)
	}
	for i := range tenants {
		fmt.Fprintf(&routes, route, i, i)
	}
	file := filepath.Join(t.TempDir(), "envoy.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, proxy, &hosts, &routes), 0o600); err != nil {
		t.Fatal(err)
	}

	own, stderr, code := runMain(t, "simulate", file, "--routes")
	if code != 0 || !strings.Contains(own, "Each of 110 routes uses 2 to 3 endpoints") {
		t.Fatalf("exit %d with %s%s", code, own, stderr)
	}
	if all, _, _ := runMain(t, "simulate", file, "--routes", "-o", "table", "-o", filepath.Join(t.TempDir(), "all.csv")); own != all {
		t.Errorf("with their own hosts:\n%s\nwith all:\n%s", own, all)
	}
}
