package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func saveAs(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// gatewayDump has a readiness listener, a retired route configuration and one working route. @ stands for the start of a type.
const gatewayDump = `configs:
- {@admin.v3.BootstrapConfigDump, bootstrap: {node: {id: a, cluster: shop/edge}, dynamic_resources: {cds_config: {ads: {}}, lds_config: {ads: {}}}}}
- @admin.v3.ClustersConfigDump
  dynamic_active_clusters:
  - cluster: {@config.cluster.v3.Cluster, name: httproute/shop/store/rule/0, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}
- @admin.v3.EndpointsConfigDump
  dynamic_endpoint_configs:
  - endpoint_config:
      @config.endpoint.v3.ClusterLoadAssignment
      cluster_name: httproute/shop/store/rule/0
      endpoints: [{lb_endpoints: [{health_status: HEALTHY, endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 3000}}}}]}]
- @admin.v3.ListenersConfigDump
  dynamic_listeners:
  - name: http
    active_state:
      listener:
        @config.listener.v3.Listener
        name: http
        address: {socket_address: {address: 0.0.0.0, port_value: 10080}}
        filter_chains:
        - filters:
          - name: http
            typed_config:
              @extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
              stat_prefix: http
              rds: {route_config_name: main, config_source: {ads: {}}}
              http_filters: [&router {name: router, typed_config: {@extensions.filters.http.router.v3.Router}}]
  - name: ready
    active_state:
      listener:
        @config.listener.v3.Listener
        name: ready
        address: {socket_address: {address: 0.0.0.0, port_value: 19003}}
        filter_chains:
        - filters:
          - name: http
            typed_config:
              @extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
              stat_prefix: ready
              route_config: {virtual_hosts: [{name: any, domains: ["*"], routes: [{match: {prefix: /}, direct_response: {status: 500}}]}]}
              http_filters:
              - {name: health, typed_config: {@extensions.filters.http.health_check.v3.HealthCheck, pass_through_mode: false}}
              - *router
- @admin.v3.RoutesConfigDump
  dynamic_route_configs:
  - route_config:
      @config.route.v3.RouteConfiguration
      name: retired
      virtual_hosts: [{name: old, domains: [old], routes: [{match: {prefix: /}, route: {cluster: gone}}]}]
  - route_config:
      @config.route.v3.RouteConfiguration
      name: main
      virtual_hosts:
      - name: store
        domains: [store]
        routes:
        - match: {prefix: /}
          route: {cluster: httproute/shop/store/rule/0}
          metadata: {filter_metadata: {envoy-gateway: {resources: [{kind: HTTPRoute, namespace: shop, name: store}]}}}
`

func saveGatewayDump(t *testing.T, replacements ...string) string {
	t.Helper()
	text := strings.NewReplacer(replacements...).Replace(gatewayDump)
	data, err := yaml.YAMLToJSON([]byte(strings.ReplaceAll(text, "@", `"@type": type.googleapis.com/envoy.`)))
	if err != nil {
		t.Fatal(err)
	}
	return saveAs(t, "dump.json", string(data))
}

func TestIngressCauses(t *testing.T) {
	const action, describe = "route: {cluster: httproute/shop/store/rule/0}", "kubectl -n shop describe httproute store"
	for name, c := range map[string]struct {
		change []string
		code   int
		want   string
	}{
		"healthy":              {nil, 0, "no cause found after checking 1 route"},
		"routes in use":        {[]string{"route_config_name: main", "route_config_name: retired"}, 1, `cluster "gone"`},
		"scoped routes":        {[]string{"rds: {route_config_name: main, config_source: {ads: {}}}", "scoped_routes: {name: s}"}, 1, `cluster "gone"`},
		"maintenance page":     {[]string{"status: 500", "status: 503"}, 0, "after checking 2 routes"},
		"a user's agent":       {[]string{"direct_response: {status: 500}", "route: {cluster: agent}", "pass_through_mode: false", "pass_through_mode: true"}, 1, `cluster "agent"`},
		"rejected monitoring":  {[]string{"  - name: ready\n", "  - name: ready\n    error_state: {details: cannot bind}\n"}, 1, "cannot bind"},
		"placeholder response": {[]string{action, "direct_response: {status: 500}"}, 1, describe + ".*securitypolicy"},
		"deliberate response":  {[]string{action, "direct_response: {status: 500, body: {inline_string: no.}}"}, 0, "as HTTPRoute shop/store specifies"},
		"placeholder cluster":  {[]string{action, "route: {cluster: invalid-backend-cluster}"}, 1, describe},
		"no ready pod":         {[]string{"HEALTHY", "DRAINING"}, 1, "ready: " + describe},
	} {
		t.Run(name, func(t *testing.T) { expectRun(t, c.code, c.want, "why", saveGatewayDump(t, c.change...)) })
	}
}

func TestIngressMonitoring(t *testing.T) {
	dump := saveGatewayDump(t)
	if output := expectRun(t, 0, "http > store", "simulate", "--routes", dump); strings.Contains(output, "ready >") {
		t.Errorf("the readiness listener is shown:\n%s", output)
	}
	expectRun(t, 0, "ready > any", "simulate", "--routes", "--listener", "ready", dump)
	for prefix, code := range map[string]int{"ready": 0, "http": 1} {
		stats := filepath.Join(filepath.Dir(dump), "stats.txt")
		text := fmt.Sprintf("%stotal: 90\n%[1]scompleted: 90\n%[1]s5xx: 90\nserver.state: 0\n", "http."+prefix+".downstream_rq_")
		if err := os.WriteFile(stats, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		expectRun(t, code, "cause found", "why", dump, stats)
	}
}

func TestIngressBackends(t *testing.T) {
	objects := "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{name: http, port: 80}, {name: admin, port: 81}]}}\n"
	for i, name := range []string{"web", "canary"} {
		objects += fmt.Sprintf(`---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: %s, namespace: shop}, addressType: IPv4,
  ports: [{name: http, port: 3000}, {name: admin, port: 3001}], endpoints: [{addresses: [192.0.2.%d]}]}
`, name+", labels: {kubernetes.io/service-name: "+name+"}", i+1)
	}
	slicesFile := saveAs(t, "slices.yaml", objects)
	const both = "{name: web, port: 80}, {name: canary, port: 80}"
	for _, c := range []struct {
		cluster, backends string
		code              int
		want              string
	}{
		{"rule/0", "{name: web, port: 80}", 0, "1 in sync"},
		{"rule/0", "{name: web, port: 81}", 1, "missing +192.0.2.1:3001"},
		{"rule/0", both, 1, "missing +192.0.2.2:3000"},
		{"rule/-1", both, 1, "missing +192.0.2.2:3000"},
		{"rule/0/backend/0", both, 0, "1 in sync"},
		{"rule/0/backend/1", both, 1, "extra +192.0.2.1:3000"},
		{"rule/0", "{name: web, port: 80}, {name: canary, port: 80, weight: 0}", 0, "1 in sync"},
		{"rule/0", "{name: web, namespace: other, port: 80}", 3, `Service\s+other/web`},
		{"rule/1", both, 3, `no\s+such\s+rule`},
	} {
		route := "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: store}, spec: {rules: [{backendRefs: [" + c.backends + "]}]}}"
		expectRun(t, c.code, c.want, "status", saveGatewayDump(t, "rule/0", c.cluster), "--against", slicesFile, "--against", saveAs(t, "route.yaml", route))
	}
	expectRun(t, 3, `include\s+the\s+HTTPRoute`, "status", saveGatewayDump(t), "--against", slicesFile)
}
