package validate_test

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

const (
	testListenerType = `"@type": type.googleapis.com/envoy.config.listener.v3.Listener`
	testRoutesType   = `"@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration`
	testNodeLine     = "node: {id: a, cluster: b}\n"
	testRDS          = "rds: {route_config_name: r, config_source: {path_config_source: {path: ./rds.yaml}}}"
	testCDS          = "dynamic_resources: {cds_config: {path_config_source: {path: ./cds.yaml}}}\n"
	testLDSBootstrap = testNodeLine + "dynamic_resources: {lds_config: {path_config_source: {path: ./lds.yaml}}, cds_config: {path_config_source: {path: ./cds.yaml}}}\n"
)

// routesTo returns the fields of a route configuration with one route.
func routesTo(cluster string) string {
	return `name: r, virtual_hosts: [{name: v, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: ` + cluster + `}}]}]`
}

// httpListener returns the fields of a listener whose connection manager has the given fields.
func httpListener(manager string) string {
	if !strings.Contains(manager, "http_filters") {
		manager += `, http_filters: [{name: r, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]`
	}
	return `name: l, address: {socket_address: {address: 127.0.0.1, port_value: 80}}, filter_chains: [{filters: [{name: h, typed_config: {` +
		`"@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: h, ` + manager + `}}]}]`
}

func withListener(manager string) string {
	return "static_resources: {clusters: [{name: web}], listeners: [{" + httpListener(manager) + "}]}\n"
}

func ldsFile(manager string) string {
	return "resources: [{" + testListenerType + ", " + httpListener(manager) + "}]"
}

// runWithFiles validates envoy.yaml beside an LDS file, an RDS file and a CDS file with the cluster "dynamic".
func runWithFiles(main, lds, rds string, o validate.Options) validate.Report {
	files := map[string]string{
		"./lds.yaml": lds, "./lds.pb_text": lds, "./rds.yaml": rds,
		"./cds.yaml": `resources: [{"@type": type.googleapis.com/envoy.config.cluster.v3.Cluster, name: dynamic}]`,
	}
	read := func(_, path string) (string, []byte, error) {
		if files[path] == "" {
			return path, nil, fs.ErrNotExist
		}
		return path[2:], []byte(files[path]), nil
	}
	loader := eds.NewLoader(eds.Options{ReadFile: read, EnvoyVersion: o.EnvoyVersion, AssignmentsOnly: o.AssignmentsOnly})
	return validate.RunFile(loader.Load("envoy.yaml", []byte(main), true), o)
}

func TestRunFile(t *testing.T) {
	t.Parallel()
	inline := func(cluster string) string { return "route_config: {" + routesTo(cluster) + "}" }
	rds := func(fields string) string { return "resources: [{" + testRoutesType + ", " + fields + "}]" }
	runtime := func(keys string) string {
		return "layered_runtime: {layers: [{name: s, static_layer: {" + keys + "}}]}\n"
	}
	tls := func(fields string) string {
		return `static_resources: {clusters: [{name: web, transport_socket: {name: t, typed_config: {` +
			`"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext, ` + fields + `}}}]}`
	}
	byName := withListener(inline("web")+", http_filters: [{name: envoy.filters.http.router}]") + runtime("envoy.reloadable_features.no_extension_lookup_by_name: false")
	deprecated := func(value string) string {
		return strings.Replace(ldsFile(inline("dynamic")), "name: l,", "name: l, reuse_port: "+value+",", 1)
	}
	const failOnDeprecated = "envoy.features.fail_on_any_deprecated_feature: true"
	narrow := validate.Options{AssignmentsOnly: true}
	tests := []struct {
		name, main, lds, rds string
		options              validate.Options
		want                 string // file, severity and rule of each finding, and the verdict on its entry
	}{
		{name: "valid chain", main: testLDSBootstrap, lds: ldsFile(testRDS), rds: rds(routesTo("dynamic"))},
		{name: "no static cluster", main: testLDSBootstrap + "admim: {}", lds: "resources: []", want: "envoy.yaml error unknown-field reject"},
		{name: "CDS without a node", main: testCDS + "admin: {}", want: "envoy.yaml error node-id-missing reject"},
		{name: "static unknown field", main: withListener(inline("web") + ", foo: 1"), want: "envoy.yaml error unknown-field reject"},
		{name: "narrow scope", main: withListener(inline("wbe") + ", foo: 1"), options: narrow},
		{name: "dynamic unknown field", main: testLDSBootstrap, lds: ldsFile(inline("dynamic") + ", foo: 1"), want: "lds.yaml error unknown-field accept"},
		{name: "strict dynamic fields", main: testLDSBootstrap, lds: ldsFile(inline("dynamic") + ", foo: 1"), options: validate.Options{UnknownFields: "strict"}, want: "lds.yaml error unknown-field reject"},
		{name: "static route to CDS", main: testNodeLine + testCDS + withListener(inline("dynamic")), want: "envoy.yaml error route-cluster-unknown reject"},
		{name: "validate_clusters off", main: testNodeLine + testCDS + withListener("route_config: {validate_clusters: false, "+routesTo("dynamic")+"}")},
		{name: "LDS route", main: testLDSBootstrap, lds: ldsFile(inline("x")), want: "lds.yaml error route-cluster-unknown reject"},
		{name: "RDS route", main: testLDSBootstrap, lds: ldsFile(testRDS), rds: rds(routesTo("x")), want: "rds.yaml error route-cluster-unknown accept"},
		{name: "validated RDS route", main: testLDSBootstrap, lds: ldsFile(testRDS), rds: rds("validate_clusters: true, " + routesTo("x")), want: "rds.yaml error route-cluster-unknown reject"},
		{name: "RDS file missing", main: testLDSBootstrap, lds: ldsFile(testRDS), want: "lds.yaml info config-path-not-found accept"},
		{name: "LDS syntax", main: testLDSBootstrap, lds: "resources: [", want: "lds.yaml error syntax reject"},
		{name: "LDS of another type", main: testLDSBootstrap, lds: rds("name: r"), want: "lds.yaml error config-file-invalid reject"},
		{name: "LDS without envelope", main: testLDSBootstrap, lds: "{" + httpListener(testRDS) + "}", want: "lds.yaml error file-eds-wrong-shape ignore"},
		{
			name: "LDS in text protobuf", main: strings.Replace(testLDSBootstrap, "lds.yaml", "lds.pb_text", 1),
			lds: `resources { [type.googleapis.com/envoy.config.listener.v3.Listener] { name: "l" } }`, want: "lds.pb_text error listener-invalid reject",
		},
		{
			name: "ConfigMap", want: "envoy.yaml error route-cluster-unknown reject",
			main: fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, data: {envoy.yaml: %q, lds.yaml: %q}}", testLDSBootstrap, ldsFile(inline("x"))),
		},
		{name: "override", main: fmt.Sprintf("{apiVersion: v1, kind: EnvoyProxy, spec: {bootstrap: {type: Merge, value: %q}}}", withListener(inline("x")))},
		{name: "LDS alone", main: ldsFile(inline("x"))},
		{name: "list of routes", main: `[{virtual_hosts: [{domains: [a], routes: []}]}]`, want: "envoy.yaml error config-constraint reject"},
		{name: "template", main: withListener(inline("web") + `, request_timeout: "${TIMEOUT}"`), want: "envoy.yaml error template-unrendered reject"},
		{name: "optional filter", main: withListener(inline("web") + ", http_filters: [{name: x, is_optional: true}]"), want: "envoy.yaml warning typed-config-missing accept"},
		{name: "lookup by name", main: byName, options: validate.Options{EnvoyVersion: 38}, want: "envoy.yaml warning typed-config-missing accept"},
		{name: "lookup by name removed", main: byName, want: "envoy.yaml error typed-config-missing reject"},
		{name: "TLS constraint", main: tls("sni: " + strings.Repeat("a", 256)), want: "envoy.yaml error config-constraint reject"},
		{name: "TLS in narrow scope", main: tls("foo: 1, sni: " + strings.Repeat("a", 256)), options: narrow},
		{name: "SDS without a node", main: tls("common_tls_context: {validation_context_sds_secret_config: {name: s, sds_config: {path_config_source: {path: ./s.yaml}}}}"), want: "envoy.yaml error node-id-missing reject"},
		{name: "deprecated field", main: testLDSBootstrap + runtime(failOnDeprecated), lds: deprecated("true"), want: "lds.yaml error deprecated-field reject"},
		{name: "deprecated field at its default", main: testLDSBootstrap + runtime(failOnDeprecated), lds: deprecated("false")},
		{
			name: "deprecated field allowed", lds: deprecated("true"), want: "lds.yaml warning deprecated-field accept",
			main: testLDSBootstrap + runtime(failOnDeprecated+`, "envoy.deprecated_features:envoy.config.listener.v3.Listener.reuse_port": true`),
		},
		{
			name: "xDS failover",
			main: testNodeLine + withListener(inline("web")) + runtime("envoy.restart_features.xds_failover_support: true") +
				"dynamic_resources: {cds_config: {api_config_source: {api_type: GRPC, grpc_services: [&s {google_grpc: {target_uri: xds, stat_prefix: xds}}, *s]}}}",
		},
		{
			name: "pipe among additional addresses", want: "envoy.yaml error additional-address-not-ip reject",
			main: runtime("envoy.reloadable_features.happy_eyeballs_sort_non_ip_addresses: false") + `static_resources: {clusters: [{name: a, load_assignment: ` +
				`{cluster_name: a, endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: a}}, additional_addresses: [{address: {pipe: {path: b}}}]}}]}]}}]}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			report := runWithFiles(tt.main, tt.lds, tt.rds, tt.options)
			var got []string
			for _, f := range report.Findings {
				if !strings.HasPrefix(f.Rule, "grpc-") {
					got = append(got, fmt.Sprintf("%s %s %s %s", f.File, f.Severity, f.Rule, report.Resources[f.ResourceIndex].Verdicts[diag.Envoy].Kind))
				}
			}
			if strings.Join(got, "; ") != tt.want || len(report.Resources) == 0 {
				t.Errorf("got %q in %d entries, want %q", got, len(report.Resources), tt.want)
			}
		})
	}
}

func FuzzRunFile(f *testing.F) {
	f.Add(testLDSBootstrap+withListener(testRDS), ldsFile(testRDS), "resources: [{"+testRoutesType+", "+routesTo("web")+"}]")
	f.Add(ldsFile(testRDS), "", "\x12\x00")
	f.Add(testLDSBootstrap, "# empty", "")
	f.Fuzz(func(t *testing.T, main, lds, rds string) {
		report := runWithFiles(main, lds, rds, validate.Options{})
		for _, finding := range report.Findings {
			if finding.ResourceIndex >= len(report.Resources) || finding.Message == "" {
				t.Errorf("finding %+v in a report with %d entries", finding, len(report.Resources))
			}
		}
	})
}

// The texts are those of Envoy 1.36 and 1.40.
func TestADSConfig(t *testing.T) {
	t.Parallel()
	const service = "grpc_services: [{envoy_grpc: {cluster_name: xds}}]"
	for ads, want := range map[string]string{
		"api_type: DELTA_GRPC, " + service:                      "",
		service:                                                 "if not a gRPC type, must not have a gRPC service specified",
		"api_type: GRPC":                                        "must have either a gRPC service or a cluster name defined",
		"api_type: GRPC, cluster_names: [xds]":                  "must not have a cluster name specified",
		"api_type: REST, cluster_names: [xds]":                  "type must be of non-aggregated gRPC",
		"api_type: AGGREGATED_GRPC, " + service:                 "type must be of non-aggregated gRPC",
		"api_type: GRPC, transport_api_version: V2, " + service: "V2 xDS transport protocol version is deprecated",
	} {
		bootstrap := testNodeLine + "static_resources: {clusters: [{name: xds}]}\ndynamic_resources: {ads_config: {" + ads + "}}"
		got := ""
		for _, r := range runWithFiles(bootstrap, "", "", validate.Options{}).Resources {
			got += r.Verdicts[diag.Envoy].Message
		}
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", ads, got, want)
		}
	}
}
