package validate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// expectRule checks whether a bootstrap, and the LDS file beside it, cause a finding of a rule.
func expectRule(t *testing.T, rule string, want bool, bootstrap, lds string) {
	t.Helper()
	read := func(_, path string) (string, []byte, error) { return path, []byte(lds), nil }
	file := eds.NewLoader(eds.Options{ReadFile: read}).Load("envoy.yaml", []byte(bootstrap), true)
	findings := validate.RunFile(file, validate.Options{Deployments: plan.Alone(file)}).Findings

	for _, f := range findings {
		if f.IsInvalid() && f.Rule != rule {
			t.Errorf("%s%s\nunexpected error: %s [%s]", bootstrap, lds, f.Message, f.Rule)
		}
	}
	if got := slices.ContainsFunc(findings, func(f diag.Finding) bool { return f.Rule == rule }); got != want {
		t.Errorf("%s%s\n%s is reported: %t, want %t", bootstrap, lds, rule, got, want)
	}
}

// routedProxy returns a bootstrap with one route. Its cluster "web" has two priorities, and "empty" has no hosts.
func routedProxy(host, route, cluster string) string {
	routes := `route_config: {validate_clusters: false, virtual_hosts: [{name: v, domains: ["*"], routes: [{match: {prefix: /}, route: {` + route + `}}], ` + host + `}]}`
	return `
static_resources:
  listeners: [{` + httpListener(routes) + `}]
  clusters:
  - name: empty
  - name: web
    load_assignment:
      cluster_name: web
      endpoints:
      - lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]
      - lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}}]
        priority: 1
    ` + cluster + "\n"
}

func clusterHTTPOptions(fields string) string {
	return `typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicit_http_config: {http_protocol_options: {}}
        ` + fields
}

func TestAdditionalListenerAddresses(t *testing.T) {
	t.Parallel()
	listener := func(name, address, additional string) string {
		const format = `name: %s, address: {socket_address: %s}, additional_addresses: [{address: {socket_address: %s}}], filter_chains: [{}]`
		return fmt.Sprintf(format, name, address, additional)
	}
	const v4, v6, other = `{address: 127.0.0.1, port_value: 80}`, `{address: "::1", port_value: 80}`, `{address: 127.0.0.1, port_value: 81}`
	const anyPort, malformed = `{address: "::1", port_value: 0}`, `{address: "[::1]", port_value: 81}`

	for _, tt := range []struct {
		first, second string
		want          bool
	}{
		{listener("a", v4, v6), listener("b", other, v6), true},
		{listener("a", v4, v6), listener("b", other, v4), true},
		{listener("a", v4, v6), listener("b", v6, other), true},
		{listener("a", v4, v6), listener("b", other, malformed), true},
		{listener("a", v4, v6), listener("b", other, `{address: "::1", port_value: 81, protocol: UDP}`), true},
		{listener("a", v4, v6), listener("b", other, other), false},
		{listener("a", v4, anyPort), listener("b", other, anyPort), false},
	} {
		expectRule(t, "listener-invalid", tt.want, "static_resources: {listeners: [{"+tt.first+"}, {"+tt.second+"}]}", "")

		const withLDS = "node: {id: a, cluster: a}\ndynamic_resources: {lds_config: {path_config_source: {path: ./lds.yaml}}}\n"
		lds := "resources: [{" + testListenerType + ", " + tt.second + "}]"
		expectRule(t, "listener-invalid", tt.want, withLDS+"static_resources: {listeners: [{"+tt.first+"}]}", lds)
	}
}

func TestBackOffAtEveryLevel(t *testing.T) {
	t.Parallel()
	for intervals, want := range map[string]bool{
		"base_interval: 2s, max_interval: 1s":          true,
		"base_interval: 2s, max_interval: 2s":          false,
		"base_interval: 0.001s, max_interval: 0.0005s": false,
	} {
		policy := "retry_policy: {retry_back_off: {" + intervals + "}}"
		expectRule(t, "route-invalid", want, routedProxy(policy, "cluster: web", ""), "")
		expectRule(t, "route-invalid", want, routedProxy("", "cluster: web, "+policy, ""), "")
		expectRule(t, "route-invalid", want, routedProxy("", "cluster: web", clusterHTTPOptions(policy)), "")
	}
}

func TestRetryPolicyOfTheClusterWins(t *testing.T) {
	t.Parallel()
	const rule, stays = "priority-without-health-source", "retry_policy: {retry_on: 5xx}"
	const movesOn = `retry_policy: {retry_on: 5xx, retry_priority: {name: previous, typed_config: {update_frequency: 1, ` +
		`"@type": type.googleapis.com/envoy.extensions.retry.priority.previous_priorities.v3.PreviousPrioritiesConfig}}}`

	expectRule(t, rule, false, routedProxy(movesOn, "cluster: web", ""), "")
	expectRule(t, rule, false, routedProxy(stays, "cluster: web", clusterHTTPOptions(movesOn)), "")
	expectRule(t, rule, true, routedProxy(movesOn, "cluster: web", clusterHTTPOptions(stays)), "")
}

func TestHTTPOptionsInTypedStruct(t *testing.T) {
	t.Parallel()
	withValue := func(value string) string {
		return routedProxy("", "cluster: web", `typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/xds.type.v3.TypedStruct
        type_url: type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        value: `+value)
	}

	expectRule(t, "cluster-constraint", false, withValue("{explicit_http_config: {http2_protocol_options: {}}}"), "")
	expectRule(t, "cluster-constraint", true, withValue("{explicit_http_config: {http2_protocol_options: {}}, bogus: 1}"), "")
	expectRule(t, "cluster-constraint", true, withValue("{}"), "")
	expectRule(t, "config-constraint", true, withValue("{explicit_http_config: {http2_protocol_options: {max_concurrent_streams: 0}}}"), "")
}

func TestStaticRuntimeWinsUnlessAnotherLayerFollows(t *testing.T) {
	t.Parallel()
	split := func(second string) string {
		return routedProxy("", "weighted_clusters: {runtime_key_prefix: split, clusters: [{name: web, weight: 1}, "+second+"]}", "")
	}
	healthy := routedProxy("", "cluster: web", "")
	unhealthy := strings.ReplaceAll(healthy, "{endpoint:", "{health_status: UNHEALTHY, endpoint:")

	for _, tt := range []struct {
		bootstrap, key, rule string
		byField, byKey       bool
	}{
		{unhealthy, "upstream.healthy_panic_threshold: 0", "panic-ignores-health", true, false},
		{unhealthy, "upstream.healthy_panic_threshold: -1", "panic-ignores-health", true, true},
		{split("{name: empty, weight: 0}"), "split.empty: 1", "destination-without-hosts", false, true},
		{split("{name: empty, weight: 0}"), "other.empty: 1", "destination-without-hosts", false, false},
		{split("{name: empty, weight: 1}"), "split.empty: 0", "destination-without-hosts", true, false},
		{split("{name: missing, weight: 0}"), "split.missing: 1", "route-cluster-unknown", false, true},
		{split("{name: missing, weight: 1}"), "split.missing: 0", "route-cluster-unknown", true, true},
		{split("{name: empty, weight: 0}"), "split.web: 0", "route-invalid", false, true},
		{strings.Replace(split(""), "weight: 1", "weight: 0", 1), "split.web: 1", "route-invalid", true, false},
		{healthy, "circuit_breakers.web.default.max_requests: 0", "circuit-breaker-zero", false, true},
		{healthy, "circuit_breakers.web.high.max_requests: 0", "circuit-breaker-zero", false, false},
	} {
		static, disk := "{name: s, static_layer: {"+tt.key+"}}", "{name: d, disk_layer: {symlink_root: /srv/runtime}}"
		for layers, want := range map[string]bool{static: tt.byKey, disk + ", " + static: tt.byKey, static + ", " + disk: tt.byField} {
			expectRule(t, tt.rule, want, tt.bootstrap+"layered_runtime: {layers: ["+layers+"]}", "")
		}
	}
}

func TestSubsetOfTCPProxy(t *testing.T) {
	t.Parallel()
	const bootstrap = `
static_resources:
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: 80}}
    listener_filters: [%s]
    filter_chains:
    - filters: [%s {name: tcp, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: tcp, %s}}]
  clusters:
  - name: web
    lb_subset_config: {subset_selectors: [{keys: [version]}]}
    load_assignment:
      cluster_name: web
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
          metadata: {filter_metadata: {envoy.lb: {version: v1}}}
`
	const v1, v2 = "metadata_match: {filter_metadata: {envoy.lb: {version: v1}}}", "metadata_match: {filter_metadata: {envoy.lb: {version: v2}}}"
	const wasm = `{name: wasm, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.wasm.v3.Wasm}},`
	proxyProtocol := func(rules string) string {
		return `{name: p, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.listener.proxy_protocol.v3.ProxyProtocol, rules: [` + rules + `]}}`
	}

	for _, tt := range []struct {
		proxy, listenerFilter, networkFilter string
		want                                 bool
	}{
		{proxy: "cluster: web, " + v1},
		{proxy: "cluster: web, " + v2, want: true},
		{proxy: `cluster: web, metadata_match: {filter_metadata: {envoy.lb: {version: "${VERSION}"}}}`},
		{proxy: v1 + ", weighted_clusters: {clusters: [{name: web, weight: 1}]}"},
		{proxy: v1 + ", weighted_clusters: {clusters: [{name: web, weight: 1, " + v2 + "}]}", want: true},
		{proxy: "cluster: web", listenerFilter: proxyProtocol(""), want: true},
		{proxy: "cluster: web", listenerFilter: proxyProtocol("{tlv_type: 224, on_tlv_present: {metadata_namespace: envoy.lb, key: version}}")},
		{proxy: "cluster: web", networkFilter: wasm, want: true},
		{proxy: "cluster: web", networkFilter: `{name: own, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.dynamic_modules.v3.DynamicModuleNetworkFilter}},`},
	} {
		expectRule(t, "destination-without-hosts", tt.want, fmt.Sprintf(bootstrap, tt.listenerFilter, tt.networkFilter, tt.proxy), "")
	}
}
