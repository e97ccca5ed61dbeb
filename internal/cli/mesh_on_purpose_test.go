package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// flowDocument is a configuration in YAML's flow style, so that a test can edit it as text.
type flowDocument string

const (
	cartService = "cart.shop.svc.cluster.local"
	cartCluster = "outbound|8080||" + cartService
	cartOn80    = "outbound|80||" + cartService
)

// meshDump has a Service with a VirtualService on port 8080, and the spare virtual host that istiod adds for it.
func meshDump(zone string, localities ...string) flowDocument {
	typed := func(name, fields string) string {
		return `{"@type": type.googleapis.com/envoy.` + name + ", " + fields + "}"
	}
	cluster := func(fields string) string { return "{cluster: " + typed("config.cluster.v3.Cluster", fields) + "}" }
	assignment := func(fields string) string {
		return "{endpoint_config: " + typed("config.endpoint.v3.ClusterLoadAssignment", fields) + "}"
	}
	listener := func(port string) string {
		manager := typed("extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
			`stat_prefix: out, rds: {route_config_name: "`+port+`", config_source: {ads: {}}}, http_filters: [`+routerFilter+"]")
		fields := fmt.Sprintf("name: out_%s, address: {socket_address: {address: 0.0.0.0, port_value: %[1]s}}, filter_chains: [{filters: [{name: http, typed_config: %s}]}]", port, manager)
		return "{name: out_" + port + ", active_state: {listener: " + typed("config.listener.v3.Listener", fields) + "}}"
	}
	routes := func(port, domains, cluster, catchAll string) string {
		host := fmt.Sprintf(`{name: "%s:%s", domains: [%s], routes: [{match: {prefix: /}, route: {cluster: "%s"}}]}`, cartService, port, domains, cluster)
		return "{route_config: " + typed("config.route.v3.RouteConfiguration", `name: "`+port+`", ignore_port_in_host_matching: true, virtual_hosts: [`+host+", "+catchAll+"]") + "}"
	}
	const (
		allowAny = `{name: allow_any, domains: ["*"], routes: [{name: allow_any, match: {prefix: /}, route: {cluster: PassthroughCluster}}]}`
		blockAll = `{name: block_all, domains: ["*"], routes: [{name: block_all, match: {prefix: /}, direct_response: {status: 502}}]}`
	)

	return flowDocument("{configs: [" + strings.Join([]string{
		typed("admin.v3.BootstrapConfigDump", `bootstrap: {node: {id: "sidecar~192.0.2.9~web.shop~shop.svc.cluster.local", cluster: web, locality: {zone: `+zone+`}},
			dynamic_resources: {cds_config: {ads: {}}, lds_config: {ads: {}}, ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: "192.0.2.8:15010", stat_prefix: xds}}]}}}`),
		typed("admin.v3.ClustersConfigDump", "dynamic_active_clusters: ["+cluster(`name: "`+cartCluster+`", `+edsOverADS)+", "+
			cluster("name: BlackHoleCluster, type: STATIC")+", "+cluster("name: PassthroughCluster, type: ORIGINAL_DST, lb_policy: CLUSTER_PROVIDED")+"]"),
		typed("admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs: ["+assignment(`cluster_name: "`+cartCluster+`", endpoints: [`+strings.Join(localities, ", ")+"]")+", "+
			assignment("cluster_name: BlackHoleCluster")+", "+assignment("cluster_name: PassthroughCluster")+"]"),
		typed("admin.v3.ListenersConfigDump", "dynamic_listeners: ["+listener("80")+", "+listener("8080")+"]"),
		typed("admin.v3.RoutesConfigDump", "dynamic_route_configs: ["+routes("80", cartService, cartOn80, allowAny)+", "+
			routes("8080", cartService+", cart", cartCluster, blockAll)+"]"),
	}, ", ") + "]}")
}

// placedHosts returns a locality whose weight is the number of its hosts, as in Istio.
func placedHosts(zone string, priority int, hosts ...int) string {
	var endpoints []string
	for _, host := range hosts {
		endpoints = append(endpoints, fmt.Sprintf("{endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 8080}}}, load_balancing_weight: 1}", host))
	}
	return fmt.Sprintf("{locality: {zone: %s}, priority: %d, load_balancing_weight: %d, lb_endpoints: [%s]}", zone, priority, len(hosts), strings.Join(endpoints, ", "))
}

// save returns the name of a file with the document as JSON, after replacing pairs of texts in it.
func (d flowDocument) save(t *testing.T, replacements ...string) string {
	t.Helper()
	text := strings.NewReplacer(append(replacements, "\n\t\t\t", " ")...).Replace(string(d))
	data, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}

	name := filepath.Join(t.TempDir(), "proxy.json")
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestSpareHostsNeedARequest(t *testing.T) {
	t.Parallel()
	mesh := meshDump("east", placedHosts("east", 0, 1, 2))
	healthy := mesh.save(t)
	otherSpare := mesh.save(t, cartOn80, "outbound|80|new|"+cartService)
	for _, args := range [][]string{
		{"why", healthy},
		{"status", healthy},
		{"validate", healthy, "--fail-on=warning"},
		{"simulate", healthy, "--max-failed=0"},
		{"simulate", healthy, "--max-failed=0", "--routes"},
		{"diff", healthy, otherSpare, "--gate=strict"},
	} {
		stdout, stderr, code := runMain(t, args...)
		if code != 0 || matchesUnwrapped(`outbound\|80\||BlackHole|Passthrough|block_all|include_eds`, stdout+stderr) {
			t.Errorf("%q: exit code %d:\n%s%s", args, code, stdout, stderr)
		}
	}

	expectRun(t, 1, `outbound\|80\|\|cart.* has no port 80`, "why", healthy, "--route", cartService+":80/")
	expectRun(t, 0, "no route for port 80 of cart.*only for 8080", "why", healthy, "--route", "cart:80/")

	lostCluster := mesh.save(t, "domains: ["+cartService+"]", "domains: ["+cartService+", cart]")
	gateway := mesh.save(t, `"80"`, `"http.80"`)
	for _, broken := range []string{lostCluster, gateway} {
		expectRun(t, 1, `outbound\|80\|\|cart`, "why", broken)
		expectRun(t, 1, `outbound\|80\|\|cart`, "status", broken)
	}
}

func TestRouteOnlyForPort80IsChecked(t *testing.T) {
	t.Parallel()
	mesh := meshDump("east", placedHosts("east", 0, 1, 2))
	works := mesh.save(t, cartOn80, cartCluster)
	lacksSubset := mesh.save(t, cartOn80, "outbound|8080|typo|"+cartService)

	expectRun(t, 0, "no cause found", "why", works)
	expectRun(t, 1, `outbound\|8080\|typo`, "why", lacksSubset)
	expectRun(t, 1, `outbound\|8080\|typo`, "status", lacksSubset)
	expectRun(t, 1, `outbound\|8080\|typo`, "diff", works, lacksSubset, "--gate=strict")
}

func TestBuiltInClustersNeedTheirName(t *testing.T) {
	t.Parallel()
	mesh := meshDump("east", placedHosts("east", 0, 1, 2))
	istio := mesh.save(t)
	expectRun(t, 1, "100% of requests fail cluster BlackHoleCluster", "simulate", istio, "--max-failed=0", "--name=BlackHoleCluster")
	expectRun(t, 0, "no differences", "diff", istio, istio, "--name=BlackHoleCluster")
	expectRun(t, 0, "PassthroughCluster", "simulate", istio, "--routes", "--listener=out_80")
	expectRun(t, 1, "block_all", "why", istio, "--route=elsewhere.example.net:8080/")

	kuma := mesh.save(t, "BlackHoleCluster", "self_transparentproxy_no_destination_inbound")
	expectRun(t, 0, "^2 endpoints share all requests", "simulate", kuma, "--max-failed=0")

	own := mesh.save(t, "type: STATIC", edsOverADS, "cluster: PassthroughCluster", "cluster: BlackHoleCluster")
	expectRun(t, 1, "BlackHoleCluster: over the limit", "simulate", own, "--max-failed=0")
	expectRun(t, 1, `"BlackHoleCluster" has no hosts`, "why", own)
}

func TestServiceRouteToBuiltInClusterIsChecked(t *testing.T) {
	t.Parallel()
	mesh := meshDump("east", placedHosts("east", 0, 1, 2))
	patched := mesh.save(t, `{cluster: "`+cartCluster+`"}`, "{cluster: BlackHoleCluster}")

	expectRun(t, 1, `"BlackHoleCluster" has no hosts`, "why", patched)
	expectRun(t, 1, cartService+":8080 .*100% of requests fail", "simulate", patched, "--routes", "--max-failed=0")
}

func TestStatusComparesPlacementByLocality(t *testing.T) {
	t.Parallel()
	eastFirst := []string{placedHosts("east", 0, 1, 2), placedHosts("west", 1, 3)}
	westFirst := []string{placedHosts("west", 0, 3), placedHosts("east", 1, 1, 2)}
	east, west := meshDump("east", eastFirst...), meshDump("west", westFirst...)
	oldWest := meshDump("west", placedHosts("west", 0, 3), placedHosts("east", 1, 1))

	expectRun(t, 0, "only among proxies that state the same locality.* 2 in sync", "status", east.save(t), west.save(t))
	expectRun(t, 1, "1 stale", "status", east.save(t), east.save(t), west.save(t), meshDump("east", westFirst...).save(t))
	expectRun(t, 1, "1 stale", "status", east.save(t), west.save(t, "load_balancing_weight: 1}", "load_balancing_weight: 2}"))
	expectRun(t, 1, "1 stale", "status", east.save(t, "outbound|", ""), west.save(t, "outbound|", ""), "--name=8080||"+cartService)
	expectRun(t, 1, "1 stale", "status", east.save(t), "--against", west.save(t), west.save(t))
	expectRun(t, 1, "missing 192.0.2.2:8080 .*1 stale", "status", east.save(t), east.save(t), oldWest.save(t))

	// The stale majority of a locality does not make its current proxy stale.
	expectRun(t, 1, "2 stale", "status", east.save(t), east.save(t), oldWest.save(t), oldWest.save(t), west.save(t))
}

func TestStatusComparesNoPlacementWithoutALocality(t *testing.T) {
	t.Parallel()
	save := func(localities ...string) string {
		return meshDump("none", localities...).save(t, ", locality: {zone: none}", "")
	}
	east := save(placedHosts("east", 0, 1, 2), placedHosts("west", 1, 3))
	expectRun(t, 0, "2 in sync", "status", east, save(placedHosts("west", 0, 3), placedHosts("east", 1, 1, 2)))
	expectRun(t, 1, "missing 192.0.2.2:8080 .*1 stale", "status", east, save(placedHosts("west", 0, 3), placedHosts("east", 1, 1)))
}

func TestStatusComparesWithinANetwork(t *testing.T) {
	t.Parallel()
	save := func(network string, host int, replacements ...string) string {
		inNetwork := []string{"cluster: web,", "cluster: web, metadata: {NETWORK: " + network + "},"}
		return meshDump("east", placedHosts("east", 0, host)).save(t, append(inNetwork, replacements...)...)
	}
	expectRun(t, 0, "only within each network", "status", save("one", 1), save("one", 1), save("two", 2))
	expectRun(t, 1, "1 stale", "status", save("one", 1), save("one", 1), save("one", 2), save("two", 2))

	// The key means nothing to other control planes.
	expectRun(t, 1, "1 stale", "status", save("one", 1, "outbound|", ""), save("two", 2, "outbound|", ""), "--name=8080||"+cartService)
}

func TestInboundPassthroughIsBuiltIn(t *testing.T) {
	t.Parallel()
	mesh := meshDump("east", placedHosts("east", 0, 1, 2))
	for _, name := range []string{"InboundPassthroughCluster", "InboundPassthroughClusterIpv4"} {
		expectRun(t, 0, "^2 endpoints share all requests", "simulate", mesh.save(t, "PassthroughCluster", name), "--max-failed=0")
	}
}

func TestVendorTypeIsNotV2(t *testing.T) {
	t.Parallel()
	mesh := meshDump("east", placedHosts("east", 0, 1))
	for name, want := range map[string]bool{"filter.http.FilterTransformations": false, "auth.UpstreamTlsContext": true} {
		filter := `http_filters: [{name: own, typed_config: {"@type": type.googleapis.com/envoy.api.v2.` + name + "}}, "
		stdout, _, _ := runMain(t, "why", mesh.save(t, "http_filters: [", filter))
		if got := matchesUnwrapped("that use the v2 API", stdout); got != want {
			t.Errorf("%s: is taken for v2: got %v, want %v:\n%s", name, got, want, stdout)
		}
	}
}

func TestHealthCheckConfigThatRepeatsTheAddress(t *testing.T) {
	t.Parallel()
	const bootstrap = flowDocument(`{static_resources: {clusters: [{name: api, type: STRICT_DNS, load_assignment: {cluster_name: api, endpoints: [{lb_endpoints: [
			{endpoint: {address: {socket_address: {address: api.example.net, port_value: 443}}, health_check_config: {SETTINGS}}}]}]}}]}}`)
	expectRun(t, 0, "accepts", "validate", "--fail-on=warning", bootstrap.save(t, "SETTINGS", "hostname: api.example.net, port_value: 443"))
	for _, settings := range []string{"hostname: other.example.net", "hostname: api.example.net, port_value: 8443"} {
		expectRun(t, 1, "health-check-config-unused", "validate", "--fail-on=warning", bootstrap.save(t, "SETTINGS", settings))
	}
}

func TestUnservedClusterConcernsItsRoutes(t *testing.T) {
	t.Parallel()
	resources := shopResources(apiListener).plus("lds name: cart, "+apiListener).
		with("virtual_hosts: [", "virtual_hosts: [{name: cart, domains: [cart], routes: [{match: {prefix: /}, route: {cluster: db}}]}, ")
	server := resources.asServer(t, ordinaryADS)
	expectRun(t, 0, "no cause found", "why", server, "--plaintext", "--as=grpc", "--route=shop/")
	expectRun(t, 1, `"db"`, "why", server, "--plaintext", "--as=grpc", "--route=cart/")
}
